import { PlugInCode } from '../plug-ins/load.ts';
import { jobHandler } from './job.ts';

/** The worker of `inspectPlugIns`: loads users' plug-in files, and returns their descriptions and the hashes of their code. */
export default jobHandler((files: readonly string[], { watchdog }) => new PlugInCode(files).inspectEach(watchdog));
