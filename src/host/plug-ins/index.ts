/*
 * Plug-ins: files of users that add a balancer, a workload, a fault, an invariant or a variant of Raft. docs/guides/plug-ins.md is
 * their manual.
 *
 * load.ts evaluates the files anew for each run, so that no run sees the state of another. plug-in.ts recognises what a file
 * exports. use.ts then wraps each plug-in in a *guard* (guard.ts), which checks what it passes and returns, and blames errors on its
 * file. A plug-in may loop for ever, so it runs in a thread that watchdog.ts and supervise.ts can end.
 */

export { Guard } from './guard.ts';
export { guardedBalancer } from './guarded-balancer.ts';
export { loadPlugIns, PlugInCode } from './load.ts';
export {
  choicesWith,
  description,
  type PlugIn,
  type PlugInDescription,
  type PlugInKind,
  recognise,
  shapeProblem,
} from './plug-in.ts';
export { PlugInError, RULES, type RuleId } from './rules.ts';
export { PlugInUse } from './use.ts';
export { Watchdog } from './watchdog.ts';
