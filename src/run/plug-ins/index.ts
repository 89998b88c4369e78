export { describePlugIns, inspectPlugIns } from './describe.js';
export { Guard } from './guard.js';
export { guardedBalancer } from './guarded-balancer.js';
export { loadPlugIns, PlugInCode } from './load.js';
export {
  choicesWith,
  description,
  type PlugIn,
  type PlugInDescription,
  type PlugInKind,
  recognise,
  shapeProblem,
} from './plug-in.js';
export { PlugInError, RULES, type RuleId } from './rules.js';
export { PlugInUse } from './use.js';
export { Watchdog } from './watchdog.js';
