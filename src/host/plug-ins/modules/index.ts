export { Evaluation } from './evaluation.ts';
export { type ModuleFile, packageFilesAbove } from './module-file.ts';
export { ModuleGraph } from './module-graph.ts';
export { partsOf, type UsedPackage } from './plug-in-parts.ts';
