import { jobHandler } from '../jobs/job.js';
import { PlugInCode } from './load.js';

/** The worker of `inspectPlugIns`: loads users' plug-in files, and returns their descriptions and the hashes of their code. */
export default jobHandler((files: readonly string[], { watchdog }) => new PlugInCode(files).inspectEach(watchdog));
