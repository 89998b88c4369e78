/*
 * Before 2.2, naming the scenario's own balancer, variant or disk dropped its options, and an axis over variants dropped those of `--set`.
 * Before 2.3, a number of members dropped their own settings and gave new members no links or zones, and a setting that every member
 * overrode had no effect.
 * Stored results of those releases may therefore have other settings than the same command has today. This file finds out, and says so.
 */

import { choiceOptionAt } from '../../scenario/choice-options.ts';
import { readDocument } from '../../scenario/document.ts';
import { standardDocument } from '../../scenario/find-path.ts';
import { parseScenario, type Setting, type SweepAxis, settingsOfCell } from '../../scenario/index.ts';
import { countProblem, MEMBERS_PATH, withOwnSettings } from '../../scenario/member-count.ts';
import { formatPath } from '../../scenario/path.ts';
import { applySettings, withCasesExpanded } from '../../scenario/settings.ts';
import { printStderr } from '../output/output.ts';
import { version } from '../package-info.ts';
import type { ValidScenario } from '../scenario-file.ts';

/** Parsing a cell takes milliseconds. */
const MAX_CHECKED_CELLS = 200;

interface StoredResults {
  /** The release that made them. */
  readonly version: string;
  readonly text: string;
  /** Empty for a single run. */
  readonly axes: readonly SweepAxis[];
}

export function warnOfDroppedOptions(stored: StoredResults, { set, choices }: ValidScenario): void {
  const { text, axes } = stored;
  const reading = readDocument(text, 'scenario.yaml');
  if (stored.version === version() || !/^(?:[01]\.|2\.[012]\.)/.test(stored.version) || !reading.ok) return;
  const { data } = standardDocument(reading.document, choices);
  const settingsWith = (settings: readonly Setting[]): string | undefined => {
    const parsed = parseScenario(text, 'scenario.yaml', { set: settings, choices, sweep: 'ignored' });
    return parsed.ok ? JSON.stringify([parsed.scenario.cluster, parsed.scenario.client]) : undefined;
  };

  // Clearing a setting before it is set leaves no options to keep.
  const differs = (cell: Readonly<Record<string, string>>): boolean => {
    const ofCell = settingsOfCell(cell, axes);
    const former = withCasesExpanded(data, [
      ...set,
      ...ofCell.filter(
        ({ path }) => choiceOptionAt(path)?.kind !== 'variant' || !set.some((each) => each.path === path),
      ),
    ]);
    const cleared = former.flatMap((each) =>
      /^(?:client|cluster)\b(?!\.members$)/.test(each.path) ? [{ ...each, value: 'null' }, each] : each,
    );
    return settingsWith(cleared) !== settingsWith([...set, ...ofCell]);
  };

  // One cell for each value that may hold a name.
  const first = Object.fromEntries(axes.map(({ path, values }) => [path, values[0]!]));
  const named = axes.flatMap(({ path, values, cases }) =>
    values.filter((value) => cases || !/^[\d.]/.test(value)).map((value) => ({ [path]: value })),
  );
  const changes = [{}, ...named.slice(0, MAX_CHECKED_CELLS)];
  const sizes = axes.flatMap(({ path, values }) =>
    path === formatPath(MEMBERS_PATH) ? values.map((value) => ({ [path]: value })) : [],
  );
  const meetsOwnSettings = (change: object): boolean => {
    const applied = applySettings(data, [...set, ...settingsOfCell({ ...first, ...change }, axes)]);
    // Even the list's own length dropped the members' settings, although that number is no problem today.
    return applied.memberChanges.some(
      (each) =>
        !('count' in each) ||
        withOwnSettings(each.before).length > 0 ||
        countProblem(each, applied.data, false) !== undefined,
    );
  };
  if ([...changes, ...sizes].some(meetsOwnSettings)) {
    printStderr(
      `warning: in etcdsim ${stored.version}, a number of members dropped their own settings and gave new members no links or zones. A value that every member overrode had no effect\n` +
        'hint: the stored results may describe another cluster; run the command again',
    );
  }

  if (stored.version.startsWith('2.2.')) return;
  const found = changes.find((change) => differs({ ...first, ...change }));
  if (found === undefined) return;
  const where = Object.entries(found).map(([path, value]) => ` with ${path}=${value}`);
  printStderr(
    `warning: etcdsim ${stored.version} dropped the options of the balancer, variant or disk${where}. This release keeps them, so the same command now runs other settings\n` +
      'hint: to run with the defaults, as that release did, write a map such as { name: pick-leader }',
  );
}
