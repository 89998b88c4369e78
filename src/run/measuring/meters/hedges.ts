import type { MeasuredRun, Meter } from './meter.ts';

/** The extra reads that hedging sends, and how many of them were answered first. */
export function hedges({ scenario, observations }: MeasuredRun): Meter {
  if (scenario.client.hedging === undefined) return {};
  let [sent, won] = [0, 0];
  observations.subscribe('clients', ({ kind }) => {
    if (kind === 'hedge-sent') sent++;
    else if (kind === 'hedge-won') won++;
  });
  const begin = (): void => {
    [sent, won] = [0, 0];
  };
  return {
    start: begin,
    restart: begin,
    report({ record }) {
      record('hedges_sent', 'count', sent);
      record('hedges_won', 'count', won);
    },
  };
}
