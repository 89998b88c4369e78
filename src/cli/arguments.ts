/* Parsers for the values of command-line flags, in the form that commander calls them. */

import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { SweepAxis } from '../scenario/config.ts';
import type { Setting } from '../scenario/settings.ts';
import { MAX_AXIS_VALUES } from '../scenario/sweep/declaration.ts';

/** `path=value`, repeatable. */
export function collectSetting(text: string, previous: readonly Setting[] = []): readonly Setting[] {
  const [path, value] = splitAtEquals(text, 'path=value, as in --set network.members.egress.delay=15ms');
  return [...previous, { path, value }];
}

/** `path=v1,v2,...`, repeatable; commas inside brackets, braces and quotes belong to the value. */
export function collectAxis(text: string, previous: readonly SweepAxis[] = []): readonly SweepAxis[] {
  const [path, list] = splitAtEquals(text, 'path=v1,v2,..., as in --vary "client.balancer=round-robin,pick-leader"');
  const values = splitAtCommas(list);
  if (values.some((value) => value === '')) throw new InvalidArgumentError('A value between the commas is empty.');
  if (values.length > MAX_AXIS_VALUES)
    throw new InvalidArgumentError(`Expected at most ${MAX_AXIS_VALUES} values, found ${values.length}.`);
  if (previous.some((axis) => axis.path === path)) throw new InvalidArgumentError(`${path} is varied twice.`);
  return [...previous, { path, values }];
}

function splitAtEquals(text: string, expected: string): readonly [string, string] {
  const at = text.indexOf('=');
  if (at <= 0) throw new InvalidArgumentError(`Expected ${expected}.`);
  return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
}

function splitAtCommas(text: string): readonly string[] {
  const values = [''];
  let depth = 0;
  let quote = '';
  for (const char of text) {
    if (quote !== '') quote = char === quote ? '' : quote;
    else if (char === '"' || char === "'") quote = char;
    else if (char === '{' || char === '[') depth++;
    else if (char === '}' || char === ']') depth--;
    if (char === ',' && depth === 0 && quote === '') values.push('');
    else values[values.length - 1] += char;
  }
  return values.map((value) => value.trim());
}

export function positiveCount(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < 1 || value > 1e6) {
    throw new InvalidArgumentError('Expected a whole number from 1 to 1,000,000.');
  }
  return value;
}

/** The part of a parameter sweep that one machine runs: number `index` out of `of`. */
export interface Shard {
  /** 1-based. */
  readonly index: number;
  readonly of: number;
}

/** `i/n`: the i-th of n parts. For job arrays that count from 0, `0/n` is the last one. */
export function shard(text: string): Shard {
  const match = /^(\d{1,6})\/(\d{1,6})$/.exec(text);
  const [index, of] = [Number(match?.[1]), Number(match?.[2])];
  if (!match || of === 0 || index > of) {
    throw new InvalidArgumentError(
      'Expected i/n, as in 2/8, with i from 1 to n, or from 0 to n-1, and n at most 999,999.',
    );
  }
  return { index: index === 0 ? of : index, of };
}

export const FORMATS = ['table', 'json', 'csv'] as const;
export type OutputFormat = (typeof FORMATS)[number];
