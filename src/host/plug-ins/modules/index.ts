export { Evaluation } from './evaluation.js';
export { type ModuleFile, packageFilesAbove } from './module-file.js';
export { ModuleGraph } from './module-graph.js';
export { partsOf, type UsedPackage } from './plug-in-parts.js';
