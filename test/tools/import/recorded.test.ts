import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readSeries } from '../../../src/tools/import/exposition.ts';
import { importCluster } from '../../../src/tools/import/imported.ts';
import { readText } from '../../../src/tools/import/sources/files.ts';
import { page } from './pages.ts';

const [START, END] = [1_700_003_600, 1_700_003_660];

interface Recorded {
  readonly metric: Readonly<Record<string, string>>;
  readonly at: readonly (readonly [number, string])[];
}

/** Two members that each receive 10 puts per second for a minute. */
function recorded(times: readonly number[], only = /./): readonly Recorded[] {
  return ['a', 'b'].flatMap((member) => {
    const pages = times.map((sec) =>
      page({ member, puts: (sec - START) * 10, fsyncs: 1000 + (sec - START) * 20 }).split('\n'),
    );
    return pages[0]!.flatMap((line, i): Recorded[] => {
      const series = line.slice(0, line.lastIndexOf(' '));
      if (line.startsWith('#') || line === '' || !only.test(line)) return [];
      const [name, labels] = readSeries(series);
      const metric = { __name__: name, instance: `etcd-${member}:2381`, job: 'etcd', ...labels };
      return [{ metric, at: times.map((sec, j) => [sec, pages[j]![i]!.slice(line.lastIndexOf(' ') + 1)] as const) }];
    });
  });
}

const instant = (all: readonly Recorded[]) => all.map(({ metric, at }) => ({ metric, value: at[0] }));
const range = (all: readonly Recorded[]) => all.map(({ metric, at }) => ({ metric, values: at }));
const fromApi = (resultType: string, result: unknown) =>
  JSON.stringify({ status: 'success', data: { resultType, result } });

/** `name{label="value"}`, as promtool and /federate print it. */
function seriesText({ __name__, ...labels }: Readonly<Record<string, string>>, separator: string): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
  return `${__name__}{${pairs.join(separator)}}`;
}

const promtool = (all: readonly Recorded[]) =>
  all
    .map(({ metric, at: [[sec, value] = [0, '']] }) => `${seriesText(metric, ', ')} => ${value} @[${sec}.123]\n`)
    .join('');
const promtoolRange = (all: readonly Recorded[]) =>
  all
    .map(
      ({ metric, at }) =>
        `${seriesText(metric, ', ')} =>\n${at.map(([sec, value]) => `${value} @[${sec}]\n`).join('')}`,
    )
    .join('');
const federated = (all: readonly Recorded[]) =>
  all.map(({ metric, at: [[sec, value] = [0, '']] }) => `${seriesText(metric, ',')} ${value} ${sec}000\n`).join('');

function imported(files: Readonly<Record<string, string>>) {
  const { text, accounts } = importCluster(Object.entries(files).flatMap(([source, each]) => readText(each, source)!));
  return { ...parse(text), accounts };
}

describe('saved Prometheus responses', () => {
  test.each([
    ['instant, from the API', (sec: number) => fromApi('vector', instant(recorded([sec])))],
    ['instant, from promtool', (sec: number) => promtool(recorded([sec]))],
    ['instant, from promtool as JSON', (sec: number) => JSON.stringify(instant(recorded([sec])))],
    ['from /federate', (sec: number) => federated(recorded([sec]))],
  ])('are imported (%s)', (_, answer) => {
    const { cluster, workload, accounts } = imported({ start: answer(START), end: answer(END) });
    expect(
      cluster.members.map((member: { name: string } | string) => (typeof member === 'string' ? member : member.name)),
    ).toEqual(['etcd-a', 'etcd-b']);
    expect(workload.streams.puts.rate).toBe('20/s');
    expect(accounts[0]).toMatchObject({ told: [expect.stringMatching(/^\d+ metrics of etcd-a, etcd-b$/)], unused: [] });
  });

  test.each([
    ['from the API', () => fromApi('matrix', range(recorded([START, START + 30, END])))],
    ['from promtool', () => promtoolRange(recorded([START, START + 30, END]))],
    ['from promtool as JSON', () => JSON.stringify(range(recorded([START, START + 30, END])))],
  ])('are imported (range, %s)', (_, answer) => {
    expect(imported({ range: answer() }).workload.streams.puts.rate).toBe('20/s');
  });

  test('can be split into one file per metric', () => {
    const of = (pattern: RegExp) => fromApi('matrix', range(recorded([START, END], pattern)));
    const { cluster, workload } = imported({
      fsync: of(/fsync/),
      grpc: of(/grpc/),
      leader: of(/has_leader|is_leader/),
    });
    expect(cluster.members[0].disk.fsync.histogram).toBeDefined();
    expect(workload.streams.puts.rate).toBe('20/s');
  });

  test('are reported as unused if they contain computed values such as rate()', () => {
    const rate = [{ metric: { instance: 'etcd-a:2381' }, value: [START, '5'] }];
    const { accounts } = imported({
      all: fromApi('vector', instant(recorded([START]))),
      rate: fromApi('vector', rate),
    });
    expect(accounts[1]).toMatchObject({ told: [], unused: [expect.stringContaining('rate()')] });
  });
});
