import { jobHandler } from '../jobs/job.js';
import { PlugInCode } from './load.js';

/** The thread that `inspectPlugIns` starts. */
export default jobHandler((files: readonly string[], { watchdog }) => new PlugInCode(files).inspect(watchdog));
