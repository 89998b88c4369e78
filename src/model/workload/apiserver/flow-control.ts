/*
 * The apiserver's concurrency limits. A *seat* is Kubernetes' unit of concurrency. Each priority level has *nominal* seats in
 * proportion to its shares, and in newer releases lends some of them to busier levels.
 */

import type { ProcessCpu } from './process-cpu.ts';
import { Seats } from './seats.ts';

/** The default priority levels. Source: apiserver/pkg/apis/flowcontrol/bootstrap/default.go. */
const LEVELS = {
  'leader-election': { shares: 10, lendableRatio: 0 },
  'node-high': { shares: 40, lendableRatio: 0.25 },
  system: { shares: 30, lendableRatio: 0.33 },
  'workload-high': { shares: 40, lendableRatio: 0.5 },
  'workload-low': { shares: 100, lendableRatio: 0.9 },
  'global-default': { shares: 20, lendableRatio: 0.5 },
  'catch-all': { shares: 5, lendableRatio: 0 },
} as const;

export type PriorityLevel = keyof typeof LEVELS;

/** --max-requests-inflight plus --max-mutating-requests-inflight. Source: apiserver/pkg/server/config.go. */
export const DEFAULT_SEATS = 600;

/** Source: apiserver/pkg/util/flowcontrol/apf_controller.go (borrowingAdjustmentPeriod). */
const BORROWING = { periodUs: 10_000_000, smoothing: 0.977 } as const;
/** One call takes at most this share of its level's nominal seats. Source: as above. */
const MAX_WIDTH_RATIO = 0.15;

interface Level {
  readonly seats: Seats;
  readonly nominal: number;
  /** The number of seats that the level never lends. */
  readonly unlendable: number;
  smoothedDemand: number;
}

interface FlowControlParts {
  /** The apiserver's OS process. */
  readonly machine: ProcessCpu;
  readonly seats: number;
  /** Whether levels borrow each other's seats, heartbeats have a level of their own, and lists take several seats. */
  readonly borrows: boolean;
}

/**
 * API Priority and Fairness: an apiserver divides its seats among priority levels, and a call needs a seat of its level.
 *
 * Model: in API Priority and Fairness, each priority level has a single unbounded FIFO queue, and a write does not take extra seats
 * for its watchers. Real priority levels queue fairly by user, and reject calls immediately when a queue is full. In the model, a
 * client that floods its priority level therefore delays the other clients at that level more, and gets its 429 responses later.
 */
export class FlowControl {
  private readonly parts: FlowControlParts;
  private readonly levels = new Map<PriorityLevel, Level>();

  constructor(parts: FlowControlParts) {
    this.parts = parts;
    const names = (Object.keys(LEVELS) as PriorityLevel[]).filter((name) => parts.borrows || name !== 'node-high');
    const allShares = names.reduce((sum, name) => sum + LEVELS[name].shares, 0);
    for (const name of names) {
      const nominal = Math.ceil((parts.seats * LEVELS[name].shares) / allShares);
      const unlendable = nominal - Math.round(nominal * LEVELS[name].lendableRatio);
      this.levels.set(name, {
        seats: new Seats(parts.machine.simulator, nominal),
        nominal,
        unlendable,
        smoothedDemand: 0,
      });
    }
    if (parts.borrows) this.adjust();
  }

  seatsOf(name: PriorityLevel): Seats {
    return this.level(name).seats;
  }

  /** How many seats a call of this level takes whose work is estimated at `wanted`. */
  width(name: PriorityLevel, wanted: number): number {
    if (wanted === 1 || !this.parts.borrows) return 1;
    return Math.min(wanted, Math.ceil(MAX_WIDTH_RATIO * this.level(name).nominal));
  }

  private level(name: PriorityLevel): Level {
    // In releases without `node-high`, heartbeats belong to `system`.
    return this.levels.get(name) ?? this.levels.get('system')!;
  }

  /** Periodically divides the seats in proportion to demand. A level keeps the nominal seats that it needs or may not lend. */
  private readonly adjust = (): void => {
    const { machine, seats } = this.parts;
    if (!machine.isUp) return;
    const claims = [...this.levels.values()].map((level) => {
      const demand = level.seats.takeHighWatermark();
      const { smoothing } = BORROWING;
      level.smoothedDemand = Math.max(demand, smoothing * level.smoothedDemand + (1 - smoothing) * demand);
      const minSeats = Math.max(level.unlendable, Math.min(level.nominal, demand));
      return { level, minSeats, target: Math.max(minSeats, level.smoothedDemand) };
    });
    const ratio = fairRatio(claims, seats);
    for (const { level, minSeats, target } of claims)
      level.seats.setLimit(Math.round(Math.max(minSeats, ratio * target)));
    machine.simulator.schedule(BORROWING.periodUs, this.adjust, undefined);
  };
}

interface Claim {
  readonly minSeats: number;
  readonly target: number;
}

/** Solves sum(max(minSeats, ratio * target)) = seats for `ratio`, by fixing claims at their minimum one at a time. */
function fairRatio(claims: readonly Claim[], seats: number): number {
  if (claims.length === 0) return 0;
  const ratio = seats / claims.reduce((sum, { target }) => sum + target, 0);
  const belowMinimum = claims.find(({ minSeats, target }) => ratio * target < minSeats);
  if (belowMinimum === undefined) return ratio;
  const others = claims.filter((claim) => claim !== belowMinimum);
  return fairRatio(others, seats - belowMinimum.minSeats);
}
