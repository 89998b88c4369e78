import { optionProblems, optionValues } from '../engine/index.ts';
import type { RaftSettings } from '../model/etcd/config.ts';
import { refusedTimeouts } from '../model/etcd/election-timer.ts';
import { changesOf } from '../model/faults/operator.ts';
import { restartMember } from '../model/faults/restart.ts';
import { rollingRestart } from '../model/faults/rolling-restart.ts';
import { checkTimeouts } from './check-cluster.ts';
import type { CheckContext } from './check-context.ts';
import { DEFAULT_VERSION } from './cluster.ts';
import { resolveRaft } from './resolve.ts';

/**
 * A restart in a scenario's `faults` may change a member's flags. Reports Raft timeouts with which etcd would refuse to start.
 *
 * A target such as `leader` may be any member, so only timeouts that fail in every case are reported. The run refuses the rest.
 */
export function checkRestarts(context: CheckContext): void {
  const { file, members, isInvalid, add } = context;
  if (members === undefined || isInvalid('cluster.raft') || isInvalid('cluster.version')) return;
  const { version = DEFAULT_VERSION, raft } = file.cluster ?? {};
  /** The settings that each member may have after the restarts examined so far. */
  const possibleSettings = new Map(
    members.map((each) => [each.name, [resolveRaft(each.version ?? version, raft, each.raft)]]),
  );
  const isRefused = (settings: RaftSettings): boolean => refusedTimeouts(settings) !== undefined;
  // `checkCluster` has already reported invalid initial timeouts.
  if ([...possibleSettings.values()].flat().some(isRefused)) return;
  for (const { index, target, isRolling, changes } of restartsOf(context)) {
    // Apply the new flags to all possible settings of every member that may be restarted.
    const isTargetKnown = isRolling || possibleSettings.has(target);
    const candidates = [...possibleSettings.keys()].filter((name) => isRolling || !isTargetKnown || name === target);
    const changed = candidates.map((name) =>
      possibleSettings.get(name)!.map((settings) => ({ ...settings, ...changes })),
    );

    // The restart is certain to fail if all possibilities are refused: those of one member, or of all if the target is unknown.
    const [refused] = (isTargetKnown ? changed : [changed.flat()]).find((all) => all.every(isRefused)) ?? [];
    if (refused !== undefined) {
      const written = file.faults![index]!.options;
      checkTimeouts({
        settings: refused,
        pathOf: (key) => (key in written ? ['faults', index, key] : undefined),
        complain: (path, expected, found, hint) =>
          path && add({ path, message: `expected ${expected}, found ${found}`, hint }),
      });
      return;
    }

    // Record the new possibilities. If the target is unknown, each member may also have kept its settings.
    for (const [i, name] of candidates.entries()) {
      const all = [
        ...(isTargetKnown ? [] : possibleSettings.get(name)!),
        ...changed[i]!.filter((each) => !isRefused(each)),
      ];
      const byTimeouts = new Map(all.map((each) => [`${each.electionTimeoutUs} ${each.heartbeatIntervalUs}`, each]));
      possibleSettings.set(name, [...byTimeouts.values()]);
    }
  }
}

interface Restart {
  readonly index: number;
  readonly target: string;
  readonly atUs: number;
  readonly isRolling: boolean;
  readonly changes: Partial<RaftSettings>;
}

/** The scenario's restarts and rolling restarts, by start time. `index` is the position in `faults`. */
function restartsOf({ file }: CheckContext): readonly Restart[] {
  const declared = rollingRestart.options!;
  return (file.faults ?? [])
    .flatMap((fault, index) => {
      const isRolling = fault?.action === rollingRestart.name;
      if (fault === undefined || !(isRolling || fault.action === restartMember.name)) return [];
      if (optionProblems(declared, fault.options).length > 0) return [];
      const { version: _version, pauseUs: _pauseUs, ...flags } = optionValues(declared, fault.options);
      const atUs = fault.at?.minUs ?? fault.everyUs ?? 0;
      return [{ index, target: String(fault.target), atUs, isRolling, changes: changesOf(flags) }];
    })
    .sort((a, b) => a.atUs - b.atUs);
}
