import { describe, expect, test } from 'vitest';
import { tablesIn } from '../../src/cli/table.ts';
import { COUNTERS } from '../../src/model/forecast/features.ts';
import { columnOf, samplesOf } from '../../src/tools/forecast/samples.ts';
import { mtrReport } from '../../src/tools/import/formats/mtr.ts';
import { roundTripTable } from '../../src/tools/import/formats/round-trips.ts';

const firstCells = (text: string) => [...tablesIn(text)][0]!.rows.map(({ cells }) => cells[0]);

describe("a spreadsheet's error value", () => {
  test.each(['#DIV/0!', '#N/A', '#NAME?', '#REF!', '#WERT!', '#NV', '#¡VALOR!', '#¿NOMBRE?', '#ЗНАЧ!', '#Н/Д', '###'])(
    '%s does not start a comment',
    (value) => {
      expect(firstCells(`a;b\n${value};1\n`)).toEqual(['a', value]);
    },
  );

  test.each(['# measured on Monday;by hand', '#m1;10', '#M1;10', '#44.0;1', '#######', '#TODO!;'])(
    'is not detected in the comment %s',
    (comment) => {
      expect(firstCells(`a;b\n${comment}\n`)).toEqual(['a']);
    },
  );

  test('is not detected in a Markdown heading', () => {
    expect(firstCells('### Round trips\nm1 m2 10\n')).toEqual(['m1']);
  });

  /** A data set of one row, whose first column holds an error value. */
  function dataSet(first: string): string {
    const needed = ['t_s', 'episode', 'state', ...COUNTERS.map((counter) => columnOf(counter, 5))];
    const others = needed.filter((column) => column !== first);
    return `${first},${others}\n#DIV/0!,${others.map(() => 1)}\n`;
  }

  test.each(['t_s', 'state', 'is_leader', 'window_clean'])('is refused in the column %s of a data set', (column) => {
    expect(() => samplesOf(dataSet(column), 'a.csv')).toThrow(new RegExp(`^a.csv:2: ${column}: .*found "#DIV/0!"`));
  });

  test('does not drop the row if it is in an unused column', () => {
    expect(samplesOf(dataSet('remark'), 'a.csv')).toHaveLength(1);
  });

  test.each([
    ['the first pair', '#REF!;m2;10\nm1;m3;10\nm2;m3;10\n', 1],
    ['its second member', 'm1;#REF!;10\nm1;m3;10\nm2;m3;10\n', 1],
    ['a time that comes first', 'rtt;from;to\n10;m1;m2\n#DIV/0!;m1;m3\n10;m2;m3\n', 3],
    ['a row of a matrix', ';m1;m2;m3\nm1;0;10;20\n#REF!;10;0;30\nm3;20;30;0\n', 3],
  ])('is refused in a table of round trips: %s', (_, text, line) => {
    expect(() => roundTripTable.read(text, 'a.csv')).toThrow(new RegExp(`^a.csv:${line}: expected .*"#(REF|DIV/0)!"`));
  });

  test('is rejected in the last hop of an mtr report, so that a router is not taken for the target', () => {
    const text = 'Avg,Host,Hop,Ip,Loss%\n0.3,m2,1,192.0.2.254,0\n#VALUE!,m2,2,192.0.2.2,0\n';
    expect(() => mtrReport.read(text, 'a.csv')).toThrow('a.csv:3: avg: expected a value, found "#VALUE!"');
  });
});
