export { Evaluation } from './evaluation.js';
export { ModuleGraph } from './module-graph.js';
