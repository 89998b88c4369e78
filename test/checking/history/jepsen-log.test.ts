import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  explanationText,
  HistoryError,
  judgeRegisters,
  readHistory,
  readJepsenLog,
} from '../../../src/checking/index.ts';

const folder = join(process.env['ETCDSIM_REFERENCE'] ?? '', 'histories');
const hasReference = process.env['ETCDSIM_REFERENCE'] !== undefined && existsSync(join(folder, 'verdicts.csv'));

describe.skipIf(!hasReference)('recorded etcd histories', () => {
  const verdicts = hasReference ? readFileSync(join(folder, 'verdicts.csv'), 'utf8').trim().split('\n').slice(1) : [];

  // Without the data, the list below is empty. This test ensures that the report still shows a skipped test.
  it('are available in ETCDSIM_REFERENCE', () => {
    expect(verdicts).not.toHaveLength(0);
  });

  it.each(verdicts)('get the reference verdict (%s)', (row) => {
    const [file, linearizable] = row.split(',');
    const history = readHistory(readFileSync(join(folder, file!), 'utf8'), file);
    expect(history.format).toBe('jepsen');
    if (history.format !== 'jepsen') return;
    const { verdict, explanation } = judgeRegisters(history.records);
    expect(verdict).toBe(linearizable === 'true' ? 'linearizable' : 'not-linearizable');
    if (explanation !== undefined) expect(explanation.operations.length).toBeGreaterThan(0);
  });
});

describe('checking a Jepsen log', () => {
  it('drops failed operations and timed-out reads, and keeps writes without a response open', () => {
    const lines = [
      '# a comment',
      'INFO  jepsen.util - :nemesis\t:info\t:start\tnil',
      'INFO  jepsen.util - 0   :invoke :write  3',
      'INFO  jepsen.util - 1   :invoke :cas    [3 4]',
      'INFO  jepsen.util - 2   :invoke :read   nil',
      'INFO  jepsen.util - 1   :fail   :cas    [3 4]',
      'INFO  jepsen.util - 2   :info   :read   :timed-out',
      'INFO  jepsen.util - 0   :info   :write  :timed-out',
      'INFO  jepsen.util - 4   :invoke :write  "a b"',
      '',
    ];
    expect(readJepsenLog(lines.join('\n'))).toEqual([
      { client: '0', key: '', op: { kind: 'write', value: '3' }, invoked: 3, returned: Number.POSITIVE_INFINITY },
      { client: '4', key: '', op: { kind: 'write', value: '"a b"' }, invoked: 9, returned: Number.POSITIVE_INFINITY },
    ]);
  });

  const logged = (logger: string, text: string) =>
    `2026-01-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] ${logger}: ${text}`;
  const START = logged('jepsen.core', 'Running test:\n{:concurrency 5\n :nodes ["n1"]}');

  it.each(['jepsen.util', 'jepsen.print'])(
    'extracts the events that %s logged from a complete jepsen.log',
    (logger) => {
      const lines = [
        START,
        logged(logger, '0\t:invoke\t:write\t1'),
        logged(
          'jepsen.generator.interpreter',
          'Process 3 crashed\njava.net.SocketTimeoutException\n\tat a.b(c.java:1)',
        ),
        logged(logger, '0\t:ok\t:write\t1'),
        'Everything looks good!',
      ];
      expect(readJepsenLog(lines.join('\n'))).toMatchObject([{ op: { kind: 'write' }, invoked: 4, returned: 8 }]);
      const damaged = [...lines, logged(logger, '1\t:invo')];
      expect(() => readJepsenLog(damaged.join('\n'))).toThrow('history:10: expected "process');
    },
  );

  it.each([START, '{:type :invoke, :f :read}', '[{:type :invoke}]', '#jepsen.history.Op{:index 0}'])(
    'suggests history.txt when given %j',
    (content) => expect(() => readHistory(content)).toThrow('use history.txt'),
  );

  it('gives a short explanation of a stale read in a long history', { tags: 'long' }, () => {
    const writes = Array.from({ length: 300 }, (_, i) => `0 :invoke :write ${i % 5}\n0 :ok :write ${i % 5}\n`);
    const { explanation } = judgeRegisters(readJepsenLog(`${writes.join('')}1 :invoke :read nil\n1 :ok :read 3`));
    const lines = explanationText(explanation!, 'line').split('\n');
    expect(lines).toHaveLength(13);
    expect(lines.slice(-3).join()).toMatch(/write 3.*write 4.*read +-> 3/);
  });

  it('reports every input error with its line number', () => {
    const lines = [
      '0 :invoke :write 3',
      '0 :invoke :write 4',
      '1 :ok :read 3',
      'what is this?',
      '2 :invoke :cas 5',
      '0 :ok :read 3',
      '3 :invoke :append 3',
    ];
    expect(() => readJepsenLog(lines.join('\n'), 'bad.log')).toThrow(HistoryError);
    try {
      readJepsenLog(lines.join('\n'), 'bad.log');
    } catch (error) {
      expect((error as HistoryError).message.split('\n')).toEqual([
        'bad.log:2: process 0 invokes again; its operation of line 1 is open',
        'bad.log:3: :ok :read of process 1, which has nothing open',
        'bad.log:4: expected "process :type :read|:write|:cas value", found "what is this?"',
        'bad.log:5: :cas cannot have the value "5"',
        'bad.log:6: :ok :read of process 0, which has a :write open',
        'bad.log:7: expected "process :type :read|:write|:cas value", found "3 :invoke :append 3"',
      ]);
    }
  });
});
