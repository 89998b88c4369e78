import type { Stream } from '../../../engine/index.js';
import {
  type CheckSettings,
  type ClientOperation,
  type ClientStep,
  type FaultStep,
  MOMENTS,
  OPERATIONS,
  ROLES,
  type Schedule,
  type Step,
  type Target,
} from './schedule.js';

/** What random schedules may contain. */
export interface ScheduleConstraints {
  /** Fixed settings. The others are drawn. */
  readonly settings?: Partial<CheckSettings>;
  /** The names of the faults to draw from. */
  readonly actions?: readonly string[];
}

type Choices = Readonly<Record<string, readonly (string | number)[]>>;

/** Faults, each with its weight and the values of its options. */
type Faults = Readonly<Record<string, { readonly weight: number; readonly options?: Choices }>>;

/** These take a member away. They follow one another, so that the cluster can react to each. */
const DISRUPTIONS: Faults = {
  crash: { weight: 3 },
  'power-off': { weight: 2 },
  'torn-write': { weight: 2 },
  'failing-disk': { weight: 1 },
  pause: { weight: 5 },
  partition: {
    weight: 6,
    options: { direction: ['both', 'both', 'in', 'out'], from: ['peers', 'peers', 'peers', 'all'] },
  },
  'cut-link': { weight: 2, options: { direction: ['both', 'in', 'out'] } },
  'move-leader': { weight: 3 },
  'change-members': { weight: 3, options: { change: ['remove', 'add', 'remove', 'replace'] } },
};

/** These widen the races that a disruption starts, and last for much of a run. */
const CONDITIONS: Faults = {
  'message-loss': { weight: 1, options: { ratio: [0.1, 0.3, 0.6] } },
  'message-duplication': { weight: 2, options: { ratio: [0.2, 0.5, 1], delay: ['50ms', '300ms', '1s'] } },
  'message-reordering': { weight: 2, options: { ratio: [0.2, 0.5], delay: ['50ms', '300ms', '1500ms'] } },
  'slow-disk': { weight: 2, options: { extra: ['20ms', '200ms', '800ms'] } },
  'clock-drift': { weight: 1, options: { rate: [0.25, 0.5, 1.2, 2] } },
  'egress-delay': { weight: 1, options: { delay: ['50ms', '300ms'] } },
};

const ACTIONS: Faults = { ...DISRUPTIONS, ...CONDITIONS };

export const CHECKED_FAULTS: readonly string[] = Object.keys(ACTIONS);

/** These last for the rest of the run, and cost as much as many other operations. */
const LONG_LIVED: readonly ClientOperation[] = ['watch', 'rewatch', 'lease', 'session', 'idle-lease'];
const MAX_LONG_LIVED = 4;

/**
 * A random schedule of complete members. It knows nothing of any bug.
 *
 * Each schedule has only a few kinds of faults and operations, but many of each, so that the kinds do not suppress each other's effects.
 * Source: Groce et al., "Swarm testing", ISSTA 2012.
 */
export function drawSchedule(
  draws: Stream,
  { settings: fixed, actions = CHECKED_FAULTS }: ScheduleConstraints,
): Schedule {
  const kinds = (faults: Faults, count: number): string[] => {
    const weighted = actions.flatMap((action) => times(faults[action]?.weight ?? 0, () => action));
    return weighted.length === 0 ? [] : times(count, () => draws.pickFrom(weighted));
  };
  const disruptions = kinds(DISRUPTIONS, 1 + draws.below(3));
  const conditions = kinds(CONDITIONS, draws.below(3) + Number(disruptions.length === 0));
  const spares = disruptions.includes('change-members') ? draws.below(3) : 0;
  const settings = { ...drawSettings(draws), spares, ...fixed };
  const timeoutMs = settings.tickMs * settings.electionTicks;
  const runMs = Math.min(draws.pickFrom([1000, 2000, 3000]) + 4 * timeoutMs, 600_000);
  const shape = { ...settings, runMs, timeoutMs };
  const faults = [
    ...(actions.includes('clock-drift') && draws.chance(0.4) ? drawClocks(draws, shape) : []),
    ...conditions.map((action) => drawCondition(draws, shape, action)),
    ...drawDisruptions(draws, shape, disruptions),
  ];
  const steps = [...faults, ...drawCalls(draws, shape, faults)];
  return { seed: 1 + draws.below(1e9), settings, runMs, steps: fitted(steps, settings, runMs) };
}

type RunShape = CheckSettings & { readonly runMs: number; readonly timeoutMs: number };

function drawSettings(draws: Stream): Omit<CheckSettings, 'spares'> {
  const delayMs = draws.pickFrom([0, 1, 10, 10]);
  return {
    voters: draws.pickFrom([3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4, 2, 1, 1, 7]),
    clients: draws.pickFrom([1, 2, 3, 3]),
    tickMs: 100,
    electionTicks: draws.pickFrom([3, 3, 3, 5, 10]),
    preVote: draws.chance(0.5),
    checkQuorum: draws.chance(0.7),
    snapshotCount: draws.pickFrom([10_000, 10_000, 10_000, 3, 8]),
    catchUpEntries: draws.pickFrom([1, 4]),
    maxInflight: draws.pickFrom([512, 2]),
    maxMessageBytes: draws.pickFrom([1_048_576, 1_048_576, 1]),
    delayMs,
    jitterMs: Math.min(delayMs, draws.pickFrom([0, 0, 1, 8])),
    fsyncMs: draws.pickFrom([1, 1, 1, 20, 60]),
    balancer: draws.pickFrom(['round-robin', 'round-robin', 'random', 'random', 'pick-first']),
    requestTimeoutMs: draws.pickFrom([800, 2000]),
    ...(draws.chance(0.3) && { release: draws.pickFrom(['3.5', '3.6', '3.7'] as const) }),
  };
}

/** Drift hides no other bug, so many runs can have it. Every member has a rate of its own, since only differences matter. */
function drawClocks(draws: Stream, { voters }: RunShape): FaultStep[] {
  const action = 'clock-drift';
  return times(voters, (i) => ({
    kind: 'fault',
    atMs: 0,
    action,
    target: `m${i + 1}`,
    forMs: 0,
    options: drawOptions(draws, action),
  }));
}

function drawCondition(draws: Stream, { runMs }: RunShape, action: string): FaultStep {
  const target = draws.pickFrom<Target>(['leader', 'leader', 'follower', 'all']);
  const [atMs, forMs] = draws.chance(0.7) ? [0, 0] : [draws.below(runMs), draws.below(runMs)];
  return { kind: 'fault', atMs, action, target, forMs, options: drawOptions(draws, action) };
}

/** Most target a member by its part in the protocol. Some wait for an event, and some are injected together with the one before. */
function drawDisruptions(draws: Stream, shape: RunShape, kinds: readonly string[]): FaultStep[] {
  const { runMs, timeoutMs } = shape;
  const members = times(shape.voters + shape.spares, (i): Target => `m${i + 1}`);
  const steps: FaultStep[] = [];
  for (let atMs = 100 + draws.below(400); atMs < runMs && kinds.length > 0; ) {
    const action = draws.pickFrom(kinds);
    const role = draws.chance(0.5) ? 'leader' : draws.pickFrom<Target>([...ROLES, 'all', draws.pickFrom(members)]);
    const target = role === 'all' && (action === 'change-members' || action === 'move-leader') ? 'follower' : role;
    const forMs = Math.min(
      draws.pickFrom([0, 5, 50, timeoutMs, 3 * timeoutMs, 1000 + 2 * timeoutMs, 1000 + 3 * timeoutMs]),
      runMs,
    );
    // What follows an event of the protocol happens within a few round trips.
    const when = draws.chance(0.2)
      ? {
          atMs: draws.below(40),
          after: { step: draws.pickFrom(MOMENTS), count: 1 + draws.below(draws.pickFrom([2, 12])) },
        }
      : { atMs };
    const step: FaultStep = { kind: 'fault', ...when, action, target, forMs, options: drawOptions(draws, action) };
    const mayLast = (action === 'crash' || action === 'partition') && target !== 'all';
    if (action === 'cut-link' && draws.chance(0.5)) steps.push(...split(step, draws.shuffled(members)));
    else steps.push(mayLast && draws.chance(0.1) ? { ...step, lasting: true } : step);
    if (step.after === undefined) atMs += draws.chance(0.25) ? draws.below(30) : forMs + draws.below(2 * timeoutMs);
  }
  return steps;
}

function drawOptions(draws: Stream, action: string): FaultStep['options'] {
  return Object.fromEntries(
    Object.entries(ACTIONS[action]!.options ?? {}).map(([name, values]) => [name, draws.pickFrom(values)]),
  );
}

/** Cuts all links between the two halves of these members. */
function split(step: FaultStep, members: readonly Target[]): FaultStep[] {
  const half = members.length >> 1;
  return members
    .slice(0, half)
    .flatMap((target) =>
      members.slice(half).map((peer) => ({ ...step, target, options: { direction: 'both', peer } })),
    );
}

/** Bursts of concurrent calls on few keys, most of them around a fault or right after an election. */
function drawCalls(draws: Stream, { runMs, clients }: RunShape, faults: readonly FaultStep[]): ClientStep[] {
  const kinds = (Object.keys(OPERATIONS) as ClientOperation[])
    .filter((kind) => kind === 'put' || draws.chance(kind === 'get' ? 0.8 : 0.4))
    .flatMap((kind) => times(OPERATIONS[kind], () => kind));
  const edgesMs = faults.flatMap(({ after, atMs, forMs }) => (after === undefined ? [atMs, atMs + forMs] : []));
  const keys = 1 + draws.below(3);
  const steps: ClientStep[] = [];
  let longLived = 0;
  for (let bursts = draws.pickFrom([4, 8, 12]); bursts > 0; bursts--) {
    const gapMs = draws.pickFrom([3, 20, 60, 200]);
    const isAtEdge = edgesMs.length > 0 && draws.chance(0.5);
    const after =
      bursts <= 2 || draws.chance(0.2)
        ? ({ step: 'became-leader', count: draws.pickFrom([1, 1, 1, 2, 3]) } as const)
        : undefined;
    let atMs = after
      ? 0
      : isAtEdge
        ? Math.max(0, draws.pickFrom(edgesMs) - draws.below(2 * gapMs))
        : draws.below(runMs);
    for (let calls = 2 + draws.below(12); calls > 0; calls--) {
      const ask = draws.pickFrom(kinds);
      if (LONG_LIVED.includes(ask) && ++longLived > MAX_LONG_LIVED) continue;
      // A session is of use only if faults happen during it.
      steps.push({
        kind: 'client',
        ...(ask === 'session' ? { atMs: atMs % 100 } : { atMs, ...(after && { after }) }),
        client: draws.below(clients),
        ask,
        key: draws.below(keys),
      });
      atMs += draws.below(gapMs);
    }
  }
  return steps;
}

function times<Item>(count: number, item: (i: number) => Item): Item[] {
  return Array.from({ length: count }, (_, i) => item(i));
}

/** Makes steps fit a cluster and the length of a run, and sorts them by time. */
export function fitted(steps: readonly Step[], { clients, voters, spares }: CheckSettings, runMs: number): Step[] {
  const members = voters + spares;
  // After a removal, a lasting fault could leave no quorum.
  const changes = steps.some((step) => step.kind === 'fault' && step.action === 'change-members');
  let lastingLeft = voters >= 3 && !changes ? 1 : 0;
  const isPossible = (step: Step): boolean =>
    step.kind === 'client' || Number(/^m(\d+)$/.exec(String(step.options['peer']))?.[1] ?? 0) <= members;
  return steps
    .filter(isPossible)
    .map((step): Step => {
      const atMs = step.after !== undefined ? step.atMs : step.atMs % runMs;
      if (step.kind === 'client') return { ...step, atMs, client: step.client % clients };
      const number = /^m(\d+)$/.exec(step.target)?.[1];
      const target: Target = number === undefined ? step.target : `m${((Number(number) - 1) % members) + 1}`;
      const { lasting, ...healing } = step;
      const stays = lasting === true && lastingLeft-- > 0;
      return { ...healing, atMs, target, ...(stays ? { lasting: true } : {}) };
    })
    .sort((a, b) => a.atMs - b.atMs);
}
