import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { invoke } from '../../cli/invoke.ts';
import { Prometheus } from './prometheus.ts';

interface Rule {
  readonly alert: string;
  readonly expr: string;
  /** In minutes. */
  readonly for: string;
  readonly labels: { readonly severity: string };
}

const RULES = (parse(readFileSync('docs/observability/alerts.yaml', 'utf8')).groups as { rules: Rule[] }[]).flatMap(
  ({ rules }) => rules,
);
const SCENARIOS = readdirSync('scenarios/alerts').sort();
const STEP_SEC = 30;
const DAY_SEC = 86_400;
/** The longest duration of a run, including the time for which Prometheus still returns its samples afterwards. */
const MAX_SEC = 5 * 3600;
const FIRST_DAY_SEC = Date.parse('2026-01-01T00:00:00Z') / 1000;

/** The alerts that a scenario file lists in its comment: `# Fires: etcdNoLeader, ...`. */
function announced(file: string): readonly string[] {
  const [comment = ''] = /^# Fires(?:.*\n#)*.*/m.exec(readFileSync(`scenarios/alerts/${file}`, 'utf8')) ?? [];
  return [...new Set(comment.match(/\betcd[A-Z]\w+/g) ?? [])].sort();
}

describe("etcd's published alerts, in a real Prometheus", { tags: ['prometheus', 'slow'] }, () => {
  let prometheus: Prometheus;

  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcdsim-alerts-'));
    const files: string[] = [];
    for (const [day, file] of SCENARIOS.entries()) {
      const out = join(folder, `${file}.om`);
      const start = new Date((FIRST_DAY_SEC + 2 * day * DAY_SEC) * 1000).toISOString();
      // With JSON, no experiments are run for a verdict.
      const options = ['--format', 'json', '--openmetrics', out, '--scrape-interval', '30s', '--start-time', start];
      // The whole day takes a while. None of the rules looks further back than this.
      const short = file === 'quiet-day.yaml' ? ['--set', 'stop.after=4h'] : [];
      const { exitCode, stderr } = await invoke('run', `scenarios/alerts/${file}`, ...options, ...short);
      expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
      files.push(out);
    }
    prometheus = await Prometheus.holding(files);
    rmSync(folder, { recursive: true });
  });

  afterAll(() => prometheus?.stop());

  /** Whether the expression held for some series for as long as the rule demands. */
  async function fires({ expr, for: duration }: Rule, day: number): Promise<boolean> {
    const startSec = FIRST_DAY_SEC + 2 * day * DAY_SEC;
    const found = await prometheus.query(expr, { startSec, endSec: startSec + MAX_SEC, stepSec: STEP_SEC });
    const needed = (60 * Number.parseInt(duration, 10)) / STEP_SEC;
    return found.some(({ values }) => {
      let since = 0;
      return values.some(([atSec], i) => {
        if (i > 0 && atSec - values[i - 1]![0] > STEP_SEC) since = i;
        return i - since >= needed;
      });
    });
  }

  test.each(SCENARIOS.map((file, day) => ({ file, day })))(
    '$file fires exactly the alerts that it lists',
    async ({ file, day }) => {
      const fired: string[] = [];
      for (const rule of RULES) if (await fires(rule, day)) fired.push(rule.alert);
      expect([...new Set(fired)].sort()).toEqual(announced(file));
    },
  );

  test('every alert has a scenario', () => {
    expect([...new Set(SCENARIOS.flatMap(announced))].sort()).toEqual(
      [...new Set(RULES.map(({ alert }) => alert))].sort(),
    );
  });
});
