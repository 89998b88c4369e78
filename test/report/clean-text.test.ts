import { describe, expect, test } from 'vitest';
import { cleanText } from '../../src/report/clean-text.ts';
import { runCsv, sweepCsv } from '../../src/report/csv.ts';
import { escapeXml } from '../../src/report/figures/figure-frame.ts';
import { toJson } from '../../src/report/json.ts';
import { markdownText } from '../../src/report/markdown.ts';
import { colors, renderTable } from '../../src/report/table.ts';
import type { RunResult } from '../../src/run/result.ts';

const CLEAR_SCREEN = '\u001b[2J\u009b1mhello\u202e';

describe('untrusted text', () => {
  test('has its control codes escaped for a terminal, but keeps its newlines', () => {
    expect(cleanText(`${CLEAR_SCREEN}\n\tx\r`)).toBe('\\u001b[2J\\u009b1mhello\\u202e\n\tx\\u000d');
    const red = '\u001b[31mred\u001b[39m';
    expect(cleanText(red, { keepColors: true })).toBe(red);
    expect(cleanText(red)).toBe('\\u001b[31mred\\u001b[39m');
    expect(renderTable({ head: ['a'], rows: [[CLEAR_SCREEN]], right: [] }, colors(false))).not.toContain('\u001b');
  });

  test('round-trips through JSON with its control codes escaped', () => {
    const json = toJson({ note: CLEAR_SCREEN });
    expect(json).not.toMatch(/[\u0080-\u009f\u202e]/);
    expect(JSON.parse(json)).toEqual({ note: CLEAR_SCREEN });
  });

  test('cannot become a CSV formula, while negative numbers stay unchanged', () => {
    const row = {
      metric: '=cmd()',
      unit: '@x',
      mean: -1.5,
      ciLow: -2,
      ciHigh: -1,
      n: 2,
      median: -1.5,
      p25: -1.7,
      p75: -1,
    };
    const axes = [{ name: '-x', type: 'text', valueIn: () => '+1' } as const];
    expect([...sweepCsv([{ cell: {}, ...row }], axes)]).toEqual([
      `'-x,metric,unit,mean,ci_low,ci_high,n,median,p25,p75,lower_bound,unfinished,missing\n'+1,'=cmd(),'@x,-1.5,-2,-1,2,-1.5,-1.7,-1,false,0,0\n`,
    ]);
    const metrics = { '-2+3': { unit: 'ms', value: -1 } };
    expect(runCsv({ metrics } as unknown as RunResult).split('\n')[1]).toBe("'-2+3,ms,-1,false");
  });

  test('cannot inject HTML or table cells into Markdown', () => {
    expect(markdownText('<script>a | b</script>\nc')).toBe('&lt;script>a \\| b&lt;/script> c');
  });

  test('cannot inject emphasis, formulas or escapes into Markdown', () => {
    expect(markdownText('x*y*z _a_ __b__ ~~c~~ $d$ e\\| #')).toBe(
      String.raw`x\*y\*z \_a\_ \_\_b\_\_ \~\~c\~\~ \$d\$ e\\\| \#`,
    );
    expect(markdownText('put_latency_p99')).toBe('put_latency_p99');
  });

  test('is escaped to valid XML', () => {
    expect(escapeXml('<a b="&">\u0000\ud800\uffff')).toBe('&lt;a b=&quot;&amp;&quot;&gt;\\u0000\ufffd\ufffd');
  });
});
