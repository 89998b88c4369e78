import { type CheckRunOptions, runSchedule } from '../../run/schedules/run-schedule.js';
import type { CheckSettings, Schedule } from '../../run/schedules/schedule.js';
import { fitted } from './arbitraries.js';
import { type WithPlugIns, withoutPlugIns } from './with-plug-ins.js';

interface ShrinkOptions extends Pick<CheckRunOptions, 'mutant'> {
  readonly withPlugIns?: WithPlugIns | undefined;
  /** The property that the schedule violates. A smaller schedule must violate the same one. */
  readonly property: string;
  /** The settings that the user has chosen. The size of the cluster, PreVote and CheckQuorum stay as they are there. */
  readonly chosen?: Partial<CheckSettings> | undefined;
  /** Checked before each attempt. If true, the smallest schedule so far is returned. */
  readonly stop?: (() => boolean) | undefined;
}

const MAX_ATTEMPTS = 300;

/** The settings of the simplest cluster. */
const PLAIN: Partial<CheckSettings> = {
  spares: 0,
  clients: 1,
  delayMs: 0,
  jitterMs: 0,
  fsyncMs: 1,
  snapshotCount: 10_000,
  maxInflight: 512,
  maxMessageBytes: 1_048_576,
  balancer: 'round-robin',
  preVote: false,
  checkQuorum: true,
};

/**
 * A schedule that violates the same property with fewer steps, on a simpler cluster.
 *
 * It leaves out ever smaller groups of steps (delta debugging, Zeller & Hildebrandt 2002). Then it tries simpler settings, a
 * smaller cluster, a shorter run and round times, until none of this changes anything. The result is deterministic.
 */
export async function shrinkSchedule(schedule: Schedule, options: ShrinkOptions): Promise<Schedule> {
  const { mutant, chosen = {}, withPlugIns = withoutPlugIns } = options;
  const kept = (['voters', 'preVote', 'checkQuorum'] as const).filter((name) => name in chosen);
  let left = MAX_ATTEMPTS;
  const fails = async (candidate: Schedule): Promise<boolean> => {
    if (left <= 0 || options.stop?.()) return false;
    if (kept.some((name) => candidate.settings[name] !== chosen[name])) return false;
    left--;
    const { violation } = await withPlugIns((plugIns) => runSchedule(candidate, { mutant, plugIns }));
    return violation?.property === options.property;
  };
  let current = schedule;
  for (;;) {
    const before = JSON.stringify(current);
    for (const smaller of [fewerSteps, plainer, rounder]) current = await smaller(current, fails);
    if (JSON.stringify(current) === before || left <= 0) return current;
  }
}

type Fails = (candidate: Schedule) => Promise<boolean>;

async function fewerSteps(schedule: Schedule, fails: Fails): Promise<Schedule> {
  let current = schedule;
  let size = Math.ceil(current.steps.length / 2);
  while (size >= 1 && current.steps.length > 0) {
    let removed = false;
    for (let from = 0; from < current.steps.length; ) {
      const steps = [...current.steps.slice(0, from), ...current.steps.slice(from + size)];
      const candidate = { ...current, steps };
      if (await fails(candidate)) {
        current = candidate;
        removed = true;
      } else {
        from += size;
      }
    }
    if (!removed || size > 1) size = size === 1 ? 0 : Math.ceil(size / 2);
  }
  return current;
}

async function plainer(schedule: Schedule, fails: Fails): Promise<Schedule> {
  let current = schedule;
  const attempt = async (settings: CheckSettings, runMs = current.runMs): Promise<void> => {
    const candidate = { ...current, settings, runMs, steps: fitted(current.steps, settings, runMs) };
    if (JSON.stringify(candidate) !== JSON.stringify(current) && (await fails(candidate))) current = candidate;
  };
  for (const [name, value] of Object.entries(PLAIN)) await attempt({ ...current.settings, [name]: value });
  for (const voters of [3, 4, 5]) {
    if (voters < current.settings.voters) await attempt({ ...current.settings, voters });
  }
  const last = current.steps.reduce((latest, { atMs }) => Math.max(latest, atMs), 0);
  for (const runMs of [500, 1000, 1500, 3000]) {
    if (runMs > last && runMs < current.runMs) await attempt(current.settings, runMs);
  }
  return current;
}

async function rounder(schedule: Schedule, fails: Fails): Promise<Schedule> {
  let current = schedule;
  for (const i of schedule.steps.keys()) {
    const step = current.steps[i]!;
    for (const to of [100, 10]) {
      const atMs = Math.round(step.atMs / to) * to;
      if (atMs === step.atMs) continue;
      const steps = current.steps.map((each, j) => (j === i ? { ...step, atMs } : each));
      const candidate = { ...current, steps };
      if (!(await fails(candidate))) continue;
      current = candidate;
      break;
    }
  }
  return current;
}
