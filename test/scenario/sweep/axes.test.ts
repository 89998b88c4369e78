import { describe, expect, it } from 'vitest';
import { cellsOf, formatScenarioError, type ParseOptions, parseScenario } from '../../../src/scenario/index.ts';

const DELAY = 'network.members.egress.delay';

const file = (sweep = '{}') => `
name: sweep
workload: { kind: sequential, operations: put, count: 10 }
sweep: ${sweep}
`;

function parse(sweep: string | undefined, options: ParseOptions = {}) {
  const parsed = parseScenario(file(sweep), 'sweep.yaml', options);
  if (!parsed.ok) throw new Error(parsed.errors.map((error) => formatScenarioError(error)).join('\n'));
  return parsed.scenario.sweep;
}

/** As the command line passes `--vary`. */
const vary = (path: string, text: string) => [{ path, values: text.startsWith('{') ? [text] : text.split(',') }];

describe('the values of an axis', () => {
  it.each([
    [DELAY, '0ms..60ms,step=15ms', '0ms 15ms 30ms 45ms 60ms'],
    [DELAY, '0ms..50ms,step=20ms', '0ms 20ms 40ms'],
    [DELAY, '0ms..1s,step=250ms', '0ms 250ms 500ms 750ms 1s'],
    [DELAY, '0ms..100ms,points=4', '0ms 33.3ms 66.7ms 100ms'],
    [DELAY, '1ms..1s,points=7,scale=log', '1ms 3.16ms 10ms 31.6ms 100ms 316ms 1s'],
    [DELAY, '100us..2ms,factor=2', '100us 200us 400us 800us 1.6ms'],
    [DELAY, '{ from: 0ms, to: 10ms, points: 3 }', '0ms 5ms 10ms'],
    ['network.members.egress.loss', '0%..1%,step=0.1%', '0% 0.1% 0.2% 0.3% 0.4% 0.5% 0.6% 0.7% 0.8% 0.9% 1%'],
    ['workload.value-size', '1KiB..1MiB,factor=32', '1KiB 32KiB 1MiB'],
    ['workload.count', '1..1000,points=4,scale=log', '1 10 100 1000'],
    ['workload.count', '1..10,points=4', '1 4 7 10'],
    ['workload.count', '1..4,points=7', '1 2 3 4'],
    ['cluster.cpu.speed', '0.5..2,step=0.5', '0.5 1 1.5 2'],
    // These are single values, although they resemble ranges.
    ['faults', '[]', '[]'],
    ['client.balancer', '{ name: pick-leader }', '{ name: pick-leader }'],
  ])('given as %s=%s expand to %s', (path, text, values) => {
    const [axis] = parse(undefined, { vary: vary(path, text) }).axes;
    expect(axis).toMatchObject({ path, values: values.split(/ (?![^{]*})/) });
    expect(axis!.isLogarithmic).toBe(/log|factor/.test(text) || undefined);
  });

  it('are the same whether a file gives the range as a string or as a map', () => {
    const text = parse(`{ axes: { ${DELAY}: "0ms..10ms,step=5ms" } }`);
    const map = parse(`{ axes: { ${DELAY}: { from: 0ms, to: 10ms, step: 5ms } } }`);
    expect(text.axes).toEqual([{ path: DELAY, values: ['0ms', '5ms', '10ms'] }]);
    expect(map).toEqual(text);
    // The sweep covers every combination, so it does not list its cells.
    expect(text.cells).toBeUndefined();
  });

  it.each([
    ['0ms..60ms', /a step or a number of points/],
    ['0ms..60ms..15ms', /did you mean 0ms\.\.60ms,step=15ms\?/],
    ['0ms..60ms,15ms', /expected step=.* found "15ms"/],
    ['60ms..0ms,points=3', /smaller end first/],
    ['0ms..60ms,points=3,scale=log', /begin above 0/],
    ['0ms..60MB,points=3', /units of one kind/],
    ['0ms..1h,step=1ms', /at most 1000 values/],
    ['0ms..1h,points=1000000000', /at most 1000 values/],
    ['0ms..60ms,step=0ms', /step above 0/],
    ['0ms..60ms,points=2.5', /at least 2 points/],
    ['0..60,points=2', /a duration with its unit .* found 0/],
    ['{ from: 0ms, to: 60ms, stepp: 5ms }', /did you mean step\?/],
  ])('are rejected if given as %s', (text, message) => {
    expect(() => parse(undefined, { vary: vary(DELAY, text) })).toThrow(message);
  });
});

describe('sweep samples', () => {
  const sweep = `{
    samples: 40,
    axes: {
      ${DELAY}: 0ms..60ms,
      client.balancer: [round-robin, pick-leader],
      workload.value-size: { from: 100B, to: 100kB, scale: log },
      cluster.members: { from: 1, to: 5 },
      cluster.version: { one-of: ["3.5", "3.6"] },
    },
  }`;

  it('cover every range evenly and are combined with each listed value', () => {
    const cells = cellsOf(parse(sweep));
    expect(cells).toHaveLength(80);
    const sampled = cells.filter((cell) => cell['client.balancer'] === 'pick-leader');
    const delays = sampled.map((cell) => Number.parseFloat(cell[DELAY]!));
    // There are 40 strata of 1.5 ms. A value near a boundary may be rounded into the next stratum.
    expect(new Set(delays.map((delay) => Math.floor(delay / 1.5))).size).toBeGreaterThan(36);
    const count = (path: string) => [...Map.groupBy(sampled, (cell) => cell[path]).values()].map((own) => own.length);
    expect(count('cluster.members')).toEqual([8, 8, 8, 8, 8]);
    expect(count('cluster.version')).toEqual([20, 20]);
    const small = sampled.filter((cell) => /^[\d.]+B$/.test(cell['workload.value-size']!));
    // A third of the logarithmic scale is below 1 kB.
    expect(small.length).toBeGreaterThan(11);
    expect(small.length).toBeLessThan(16);
  });

  it('are identical for the same seed and differ between seeds', () => {
    const withSeed = (value: string) => parse(sweep, { set: [{ path: 'seed', value }] }).cells;
    expect(withSeed('7')).toEqual(withSeed('7'));
    expect(withSeed('7')).not.toEqual(withSeed('8'));
  });

  it('stay within their range and are rounded to only as many digits as needed', () => {
    const { axes } = parse(`{ samples: 200, axes: { ${DELAY}: 1.234ms..1.876ms, workload.value-size: 101B..1MB } }`);
    const delays = axes[0]!.values.map(Number.parseFloat);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(1.234);
    expect(Math.max(...delays)).toBeLessThanOrEqual(1.876);
    // The samples are about 5 kB apart.
    const large = axes[1]!.values.filter((value) => /^\d{6}B$/.test(value));
    expect(large.length).toBeGreaterThan(100);
    expect(large.filter((value) => !value.endsWith('00B'))).toEqual([]);
  });

  it('require both a sample count and an axis to sample', () => {
    expect(() => parse(`{ samples: 5, axes: { ${DELAY}: [0ms] } }`)).toThrow(/an axis to sample, found none/);
    expect(() => parse('{ axes: { cluster.members: { one-of: [3, 5] } } }')).toThrow(/a number of samples/);
  });

  it('are deduplicated if the axes allow only a few combinations', () => {
    const cells = cellsOf(
      parse('{ samples: 50, axes: { cluster.members: 3..4, cluster.version: { one-of: ["3.6"] } } }'),
    );
    expect(cells.map((cell) => cell['cluster.members']).sort()).toEqual(['3', '4']);
  });
});

describe('`where` conditions', () => {
  const TIMEOUT = 'client.request-timeout';
  const axes = `axes: { ${DELAY}: [0ms, 5ms, 10ms], ${TIMEOUT}: [10ms, 20ms] }`;
  const left = (where: string) =>
    cellsOf(parse(`{ ${axes}, where: ${where} }`)).map((cell) => `${cell[DELAY]} ${cell[TIMEOUT]}`);

  it.each([
    [`${DELAY} < ${TIMEOUT}`, '0ms 10ms, 0ms 20ms, 5ms 10ms, 5ms 20ms, 10ms 20ms'],
    [`3 * ${DELAY} <= ${TIMEOUT}`, '0ms 10ms, 0ms 20ms, 5ms 20ms'],
    ['3 * egress.delay <= request-timeout', '0ms 10ms, 0ms 20ms, 5ms 20ms'],
    [`${DELAY} = 10000us`, '10ms 10ms, 10ms 20ms'],
    [`${DELAY} != 5ms and ${TIMEOUT} == 20ms`, '0ms 20ms, 10ms 20ms'],
    [`${DELAY} == 0ms && ${TIMEOUT} == 20ms || ${DELAY} > 5ms`, '0ms 20ms, 10ms 10ms, 10ms 20ms'],
    // Options that no axis changes have their defaults.
    [
      `${DELAY} == ${'network.clients.egress.delay'} or ${TIMEOUT} < stop.after and ${DELAY} > 5ms`,
      '0ms 10ms, 0ms 20ms, 10ms 10ms, 10ms 20ms',
    ],
  ])('%s selects the cells %s', (where, cells) => {
    expect(left(JSON.stringify(where)).join(', ')).toBe(cells);
  });

  it('must all hold if several are given', () => {
    expect(left(`["${DELAY} > 0ms", "${TIMEOUT} > ${DELAY}"]`)).toEqual(['5ms 10ms', '5ms 20ms', '10ms 20ms']);
    const { cells } = parse(`{ ${axes}, where: "${DELAY} > 0ms" }`, { where: [`${TIMEOUT} > ${DELAY}`] });
    expect(cells).toHaveLength(3);
  });

  it('can exclude cells that would be invalid', () => {
    const impossible = '{ axes: { cluster.members: [1, 3], cluster.leader: [m1, m3] } }';
    expect(() => parse(impossible)).toThrow(/m3/);
    expect(parse(impossible, { where: ['cluster.members > 1 or cluster.leader == m1'] }).cells).toHaveLength(3);
  });

  it('compare balancers by name and versions by order', () => {
    const balancers = '{ axes: { client.balancer: [round-robin, { name: pick-leader, literal: true }] } }';
    expect(parse(balancers, { where: ['client.balancer == pick-leader'] }).cells).toHaveLength(1);
    const versions = '{ axes: { cluster.version: ["3.4", "3.5", "3.6"] } }';
    expect(parse(versions, { where: ['cluster.version >= 3.5'] }).cells).toHaveLength(2);
  });

  it.each([
    ['jitter <= 5ms', /write paths in full/],
    ['network.members.egress.dealy <= 5ms', new RegExp(`did you mean ${DELAY}`)],
    [`${DELAY} <= 5`, /a duration with its unit/],
    [`${DELAY} <= workload.count`, /two values of one kind, found a duration and a number/],
    [`${DELAY} > 50ms`, /never true[\s\S]*in the first cell, network.members.egress.delay is 0ms/],
    [`${DELAY} < 50ms`, /always true/],
    [DELAY, /expected a comparison/],
    ['client.balancer < pick-leader', /== or != between words/],
    [`${DELAY} > cluster.leader`, /a value to compare, but cluster.leader has none/],
  ])('are rejected if invalid or pointless: %s', (where, message) => {
    expect(() => parse(`{ ${axes} }`, { where: [where] })).toThrow(message);
  });

  it("in a file may be always true if --vary replaces the file's axis", () => {
    const restricted = `{ ${axes}, where: "${DELAY} < ${TIMEOUT}" }`;
    expect(parse(restricted, { vary: vary(DELAY, '0ms,1ms') }).cells).toHaveLength(4);
  });
});
