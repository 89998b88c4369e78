import { afterEach, expect, test, vi } from 'vitest';
import { styleOf, wrapped } from '../../../src/cli/output/output.ts';
import { sectionsText } from '../../../src/explain/report/section-text.ts';
import { renderTable } from '../../../src/report/table.ts';
import { formatScenarioError, parseScenario } from '../../../src/scenario/index.ts';
import { invoke } from '../invoke.ts';

afterEach(() => void vi.unstubAllEnvs());

const widestLine = (text: string): number => Math.max(...text.split('\n').map(({ length }) => length));
const WORDS = `ab${' c'.repeat(200)}`;

test.each([
  { variable: '', stream: {}, text: 100, table: 100 },
  { variable: '', stream: { columns: 80 }, text: 80, table: 80 },
  { variable: '', stream: { columns: 200 }, text: 100, table: 100 },
  { variable: '', stream: { columns: 0 }, text: 100, table: 100 },
  { variable: '60', stream: {}, text: 60, table: 60 },
  { variable: '120', stream: { columns: 80 }, text: 120, table: 100 },
  { variable: 'wide', stream: { columns: 80 }, text: 80, table: 80 },
  { variable: '-1', stream: {}, text: 100, table: 100 },
])(
  'with ETCDSIM_COLUMNS=$variable on the stream $stream, text has $text columns and a table $table',
  ({ variable, stream, text, table }) => {
    vi.stubEnv('ETCDSIM_COLUMNS', variable);
    expect(widestLine(wrapped(WORDS, stream))).toBe(text);
    expect(widestLine(renderTable({ head: ['words'], rows: [[WORDS]], right: [] }, styleOf(stream)))).toBe(table);
  },
);

test('a recommended script is printed unchanged, however narrow the terminal is', () => {
  vi.stubEnv('ETCDSIM_COLUMNS', '20');
  const script = 'for member in $followers $leader; do\n  ssh "$member" systemctl restart etcd\ndone';
  const section = { question: [], answer: '', reason: '', notes: [], commands: [script] };
  expect(wrapped(sectionsText([section], styleOf()))).toBe(`${script}\n`);
});

test('in a narrow terminal, the caret of an error stays under the wrong key', () => {
  const parsed = parseScenario(`name: x\nworkload: { kind: idle, ${' '.repeat(55)} wrong: 1 }`, 'x.yaml');
  const error = parsed.ok ? undefined : parsed.errors.find(({ path }) => path.includes('wrong'));
  const [, source = '', caret = ''] = formatScenarioError(error!, 'error', { columns: 60 }).split('\n');
  expect(source.length).toBeLessThanOrEqual(60);
  expect(source.indexOf('wrong')).toBe(caret.indexOf('^'));
});

test("with colours, failures are red, and a verdict's first sentence is bold", async () => {
  vi.stubEnv('NO_COLOR', '');
  vi.stubEnv('FORCE_COLOR', '1');
  const { stdout, stderr } = await invoke('run', 'hello', '--expect', 'errors > 0', '--expect', 'errors = 0');
  expect(stdout).toContain('\u001b[1mObserved: A request takes 46 ms.\u001b[22m The median write');
  expect(stderr).toContain('\u001b[31mfailed: errors > 0\u001b[39m\n');
  expect(stderr).toContain('\npassed: errors = 0\n');
  expect(stderr).toContain('\u001b[31mAssertions: 1 failed');
  const replayed = await invoke('replay', 'examples/precautions/store-term-first.json');
  expect(replayed.stdout).toContain('\u001b[31mviolated: ');
});
