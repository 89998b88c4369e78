import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runScenario } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import type { MemberScrape } from '../../../src/tools/import/parsed-input.ts';
import { type Labels, Samples } from '../../../src/tools/import/samples.ts';

const INCIDENTS = fileURLToPath(new URL('../../../scenarios/incidents/', import.meta.url));

/** Every member's metrics at the start and at the end of an incident, as Prometheus would have scraped them. */
export function scrapesOf(incident: string, settings: Readonly<Record<string, string>> = {}): readonly MemberScrape[] {
  const set = Object.entries(settings).map(([path, value]) => ({ path, value }));
  const parsed = parseScenario(readFileSync(`${INCIDENTS}${incident}.yaml`), `${incident}.yaml`, { set });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.errors));
  const { scraped } = runScenario(parsed.scenario, {
    replication: 0,
    document: parsed.document,
    version: 'test',
    scrape: {},
  });
  const { timesMs, families } = scraped!;
  const lines = families.flatMap(({ name, series }) => series.map((each) => ({ ...each, name: name + each.suffix })));
  const names = [
    ...new Set(lines.filter(({ labels }) => labels['job'] === 'etcd').map(({ labels }) => labels['instance']!)),
  ];
  return names.flatMap((endpoint) =>
    [0, timesMs.length - 1].map((at): MemberScrape => {
      const own = lines.filter(({ labels, values }) => labels['instance'] === endpoint && !Number.isNaN(values[at]));
      const series = own.map(({ name, labels, values }): readonly [string, Labels, number] => [
        name,
        labels,
        values[at]!,
      ]);
      return {
        kind: 'member-scrape',
        source: endpoint,
        endpoint,
        atSec: timesMs[at]! / 1000,
        samples: Samples.of(series),
      };
    }),
  );
}
