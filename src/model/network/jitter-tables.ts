import { exp, pow } from '../../engine/index.ts';
import type { NetemConfig } from './types.ts';

/**
 * tc-netem's distribution tables: inverse distribution functions in units of the jitter, 4096 steps, cut at +-4.
 *
 * Built on first use. Source: iproute2 netem/normal.c, pareto.c, paretonormal.c.
 */
export const TABLE_SIZE = 4096;
const MAX_ENTRY = 32767 / 8192;
const MIN_ENTRY = -4;

const cachedTables = new Map<string, Float64Array>();

/** The table of a distribution; undefined for `uniform`, which needs none. */
export function jitterTable(distribution: NetemConfig['distribution']): Float64Array | undefined {
  if (distribution === 'uniform') return undefined;
  let table = cachedTables.get(distribution);
  if (table === undefined) {
    table = distribution === 'normal' ? normalTable() : distribution === 'pareto' ? paretoTable() : paretoNormalTable();
    cachedTables.set(distribution, table);
  }
  return table;
}

/** Shape 3, shifted to mean 0 and scaled by 4/3. The standard deviation is a little below 1, because the tail is cut off. */
function paretoTable(): Float64Array {
  return Float64Array.from({ length: TABLE_SIZE }, (_, step) => paretoValue(step));
}

function paretoValue(step: number): number {
  return clamp((pow(1 - step / TABLE_SIZE, -1 / 3) - 1.5) * (4 / 3));
}

function paretoNormalTable(): Float64Array {
  return normalTable().map((normal, step) => clamp((normal + 3 * paretoValue(step)) / 4));
}

function normalTable(): Float64Array {
  const table = new Float64Array(TABLE_SIZE);
  // Newton's method, from the middle outwards. Each search starts at the previous quantile and so approaches from below.
  let x = 0;
  for (let step = TABLE_SIZE / 2; step < TABLE_SIZE; step++) {
    x = normalQuantile(probability(step), x);
    table[step] = clamp(x);
  }
  x = 0;
  for (let step = TABLE_SIZE / 2 - 1; step >= 0; step--) {
    x = normalQuantile(1 - probability(step), x);
    table[step] = clamp(-x);
  }
  return table;
}

/** The probability at the upper edge of the interval (1/16384) that an entry of netem's table stands for. */
function probability(step: number): number {
  return (4 * step + 0.5) / (4 * TABLE_SIZE);
}

function normalQuantile(p: number, from: number): number {
  let x = from;
  for (let round = 0; round < 30; round++) {
    const density = 0.3989422804014327 * exp((-x * x) / 2);
    // Phi(x) = 1/2 + density * (x + x^3/3 + x^5/(3*5) + ...)
    let term = x;
    let sum = x;
    for (let n = 3; term > 1e-17 * sum; n += 2) {
      term *= (x * x) / n;
      sum += term;
    }
    const move = (p - 0.5 - density * sum) / density;
    x += move;
    if (move < 1e-12 && move > -1e-12) break;
  }
  return x;
}

function clamp(value: number): number {
  return value > MAX_ENTRY ? MAX_ENTRY : Math.max(value, MIN_ENTRY);
}
