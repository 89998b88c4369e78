/* Says how well the predictions of a draw agree with its real outcomes. A cell's trials are joined by their geometric mean. */

import { median, sum } from 'd3-array';
import { type Draw, type DrawnMix, geometricMean, isAtQuota } from './draws.ts';
import { BALANCERS, type Balancer, type Outcome, rounded } from './mixes.ts';

/** A balancer wins if the other one's median write takes this many times as long. Anything closer is a tie. */
const WINNING_FACTOR = 1.5;
const CPU_TOLERANCE = 0.2;

export function joined(trials: readonly Outcome[]): Required<Outcome> {
  return {
    writeMedianMs: geometricMean(trials.map(({ writeMedianMs }) => writeMedianMs)),
    leaderCores: geometricMean(trials.map(({ leaderCores }) => leaderCores)),
    failedWrites: sum(trials, ({ failedWrites }) => failedWrites),
  };
}

function winnerOf(outcomeOf: (balancer: Balancer) => Outcome): Balancer | 'tie' {
  const ratio = outcomeOf('pick-leader').writeMedianMs / outcomeOf('round-robin').writeMedianMs;
  if (ratio >= WINNING_FACTOR) return 'round-robin';
  return ratio <= 1 / WINNING_FACTOR ? 'pick-leader' : 'tie';
}

const factorBetween = (a: number, b: number): number => Math.max(a / b, b / a);
const errorText = (simulated: number, real: number): string => `${Math.round(100 * (simulated / real - 1))} %`;

function scoreOf({ name, predicted, measured }: DrawnMix) {
  const cells = BALANCERS.map((balancer) => ({ simulated: predicted[balancer], real: joined(measured[balancer]) }));
  const winners = [winnerOf((balancer) => predicted[balancer]), winnerOf((balancer) => joined(measured[balancer]))];
  const texts = cells.map(
    ({ simulated, real }) =>
      `write ${simulated.writeMedianMs} for ${rounded(real.writeMedianMs)} ms, CPU ${errorText(simulated.leaderCores, real.leaderCores)}`,
  );
  return {
    cells,
    hasRightWinner: winners[0] === winners[1],
    hasRightCpu: cells.every(
      ({ simulated, real }) => Math.abs(simulated.leaderCores / real.leaderCores - 1) <= CPU_TOLERANCE,
    ),
    text: `${name}: predicted ${winners[0]}, measured ${winners[1]}; round robin: ${texts[0]}; pick leader: ${texts[1]}`,
  };
}

export function scoreLines({ calibration = [], mixes = [], capacities = {}, gains = {} }: Draw): string[] {
  const scores = mixes.map(scoreOf);
  const cells = scores.flatMap((score) => score.cells);
  const factorsAt = (atQuota: boolean): string => {
    const chosen = cells.filter(({ real }) => isAtQuota(real.leaderCores) === atQuota);
    const factors = chosen.map(({ simulated, real }) => factorBetween(simulated.writeMedianMs, real.writeMedianMs));
    return `${chosen.length} cells, typical factor ${rounded(geometricMean(factors))}, worst ${rounded(Math.max(...factors))}`;
  };
  const falseFailures = cells.filter(({ simulated, real }) => simulated.failedWrites && real.failedWrites === 0);
  const unsteady = mixes.filter(({ measured }) =>
    BALANCERS.some((balancer) => {
      const cores = measured[balancer].map(({ leaderCores }) => leaderCores);
      return Math.max(...cores) / Math.min(...cores) > 1 + CPU_TOLERANCE;
    }),
  );
  const compared = (what: string, { predicted, measured }: { predicted: number; measured: number[] }): string =>
    `${what}: predicted ${predicted}, measured ${measured.join(', ')}; off by ${errorText(predicted, median(measured)!)}`;
  return [
    ...scores.map(({ text }) => text),
    `right winner or tie: ${scores.filter(({ hasRightWinner }) => hasRightWinner).length} of ${scores.length}`,
    `leader's CPU time within 20 % under both balancers: ${scores.filter(({ hasRightCpu }) => hasRightCpu).length}`,
    `mixes whose real trials differ from each other by more than that: ${unsteady.length}`,
    `median write at the quota: ${factorsAt(true)}`,
    `median write below the quota: ${factorsAt(false)}`,
    `cells with failed writes where real etcd had none: ${falseFailures.length}`,
    ...calibration.flatMap(({ name, measured, afterwards }) =>
      afterwards.map(
        (last) => `drift of the mix ${name}: ${errorText(last.leaderCores, joined(measured).leaderCores)}`,
      ),
    ),
    ...Object.entries(capacities).map(([load, capacity]) => compared(`capacity for ${load}`, capacity)),
    ...Object.entries(gains).map(([writers, gain]) => compared(`gain with ${writers} writers`, gain)),
  ];
}
