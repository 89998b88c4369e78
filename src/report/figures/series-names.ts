/*
 * Assigns each series of a figure its *look*: a colour, and an index that selects its marker and dashes. A series that was
 * measured on a real cluster is matched by name with the simulated series that it validates, and shares its look.
 */
import { COLORS } from './colors.ts';
import type { SeriesLook } from './marks.ts';

interface Named {
  readonly name: string;
  readonly measured?: boolean;
}

/** The colours of lines. No more lines than these can be told apart. */
export const SERIES_COLORS: readonly string[] = [
  ...Object.entries(COLORS).flatMap(([name, { light }]) => (name.startsWith('member-') ? [light] : [])),
  COLORS.ink.light,
];

/** A look for each series. A measured one has the look of its simulated counterpart. */
export function looksByName(series: readonly Named[]): ReadonlyMap<string, SeriesLook> {
  const owners = [...new Set(series.map((each) => counterpart(each, series)?.name ?? each.name))];
  return new Map(
    series.map((each) => {
      const index = owners.indexOf(counterpart(each, series)?.name ?? each.name);
      return [each.name, { color: SERIES_COLORS[index % SERIES_COLORS.length]!, index }];
    }),
  );
}

/** The simulated series that a measured one belongs to: `round robin` for `round robin, thesis`. */
export function counterpart<Each extends Named>({ name, measured }: Named, series: readonly Each[]): Each | undefined {
  if (!measured) return undefined;
  return series.find((each) => !each.measured && name.startsWith(stem(each.name)));
}

/** What the name of a measured series adds to that of its counterpart: `thesis`. */
export function sourceOf(measured: Named, simulated: Named): string {
  return measured.name.slice(stem(simulated.name).length).replace(/^[\s,:-]+/, '') || 'measured';
}

/** A name without a trailing "simulated". */
function stem(name: string): string {
  return name.replace(/[\s,:(-]*\bsimulated\)?$/i, '');
}
