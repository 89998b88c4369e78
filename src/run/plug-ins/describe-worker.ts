import { answerOrder } from '../jobs/thread.js';
import { PlugInCode } from './load.js';

/** The thread that `inspectPlugIns` starts. */
answerOrder(({ files }: { readonly files: readonly string[] }, watchdog) => new PlugInCode(files).inspect(watchdog));
