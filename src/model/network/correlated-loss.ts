/*
 * Correlated packet loss, as Linux's netem draws it. Each packet gets a *variate* between 0 and 1, which is a weighted mean of a fresh
 * random number and the previous packet's variate. The packet is lost if its variate is below the loss ratio. A mean is seldom near 0,
 * so a small ratio loses far fewer packets than it says. The model copies that weakness, so that a tc command keeps its meaning.
 */

import { Streams } from '../../engine/index.ts';
import type { NetemConfig } from './types.ts';

export const FIRST_LOSS_VARIATE = 0.5;

/** Source: net/sched/sch_netem.c (get_crandom). */
export function correlated(fresh: number, previous: number, correlation: number): number {
  return (1 - correlation) * fresh + correlation * previous;
}

const SAMPLE_PACKETS = 20_000;

/** Estimates the fraction of packets that are really lost. The estimate is the same in every call. */
export function effectiveLossRatio({
  lossRatio,
  lossCorrelation,
}: Pick<NetemConfig, 'lossRatio' | 'lossCorrelation'>): number {
  if (lossCorrelation === 1) return FIRST_LOSS_VARIATE < lossRatio ? 1 : 0;
  const draws = new Streams('correlated-loss').stream('variates');
  let variate = FIRST_LOSS_VARIATE;
  let expectedLosses = 0;
  for (let packet = 0; packet < SAMPLE_PACKETS; packet++) {
    // Adding up each packet's chance of being lost is more precise than counting rare losses.
    const chance = (lossRatio - lossCorrelation * variate) / (1 - lossCorrelation);
    expectedLosses += Math.min(Math.max(chance, 0), 1);
    variate = correlated(draws.uniform(), variate, lossCorrelation);
  }
  return expectedLosses / SAMPLE_PACKETS;
}
