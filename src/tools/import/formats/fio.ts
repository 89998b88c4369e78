/* Reads the fdatasync latencies from the output of `fio`, and turns their percentiles into a histogram for the disk model. */

import type { HistogramBucket } from '../../../engine/index.ts';
import { isObject } from '../../../engine/shape.ts';
import type { DiskTest, ParsedInput } from '../parsed-input.ts';
import type { InputFormat } from './format.ts';

/** Why a test without fdatasync is ignored: it only measures writes into the page cache. */
const WITHOUT_SYNC = 'fio without the times of fdatasync; run it with --fdatasync=1, version 3.5 or later';
/** The number of fsyncs to assume if the output does not state it. */
const ASSUMED_FSYNCS = 10_000;

/** Source: fio, "Interpreting the output". */
export const fioResult: InputFormat = {
  summary: 'the result of a disk test with `fio`, as text or JSON',
  get: '`fio --rw=write --ioengine=sync --fdatasync=1 --directory=/var/lib/etcd --size=22m --bs=2300 --name=m1`',
  tells: 'disk latency for a member that has no metrics',
  longest: 2e6,
  read(text, source) {
    if (
      !/"fio version"|^fio-\d|fsync\/fdatasync\/sync_file_range:|: \(groupid=\d+, jobs=\d+\):|rw=\w+, bs=.*ioengine=/m.test(
        text,
      )
    )
      return undefined;
    const tests = text.includes('"fio version"') ? jsonTests(text) : textTests(text);
    if (tests.length === 0)
      return [
        { kind: 'unused', source, why: WITHOUT_SYNC },
        { kind: 'gap', source, warning: `${source}: left out, since it has no fdatasync times` },
      ];
    return tests.map((test): ParsedInput => ({ kind: 'disk-test', source, ...test }));
  },
};

type Test = Omit<DiskTest, 'kind' | 'source'>;

/** One test per job. fio may print lines of text before the JSON. */
function jsonTests(text: string): readonly Test[] {
  let result: unknown;
  try {
    result = JSON.parse(text.slice(text.search(/^\{/m), text.lastIndexOf('}') + 1));
  } catch {
    return [];
  }
  if (!isObject(result)) return [];
  const jobs = [result['jobs'], result['client_stats']].flat().filter(isObject);
  return jobs.flatMap((job): Test[] => {
    const latency = isObject(job['sync']) ? job['sync']['lat_ns'] : undefined;
    if (!isObject(latency) || !isObject(latency['percentile']) || !Number(latency['max'])) return [];
    const percentiles = Object.entries(latency['percentile']).map(([percent, ns]) => ({
      percent: Number(percent),
      us: Number(ns) / 1000,
    }));
    const us = (name: string): number => Number(latency[name]) / 1000;
    const names = [job['hostname'], job['jobname']].map(String);
    return [
      testOf({
        names,
        minUs: us('min'),
        maxUs: us('max'),
        meanUs: us('mean'),
        // Since fio 3.18.
        count: Number(latency['N']) || ASSUMED_FSYNCS,
        percentiles,
      }),
    ];
  });
}

const US_PER_UNIT: Readonly<Record<string, number>> = { nsec: 1e-3, usec: 1, msec: 1e3, sec: 1e6 };

function textTests(text: string): readonly Test[] {
  return text.split(/^(?=\S.*: \(groupid=)/m).flatMap((job): Test[] => {
    const summary =
      /\bsync \((?<unit>\w+)\): min= *(?<min>[\d.]+k?), max= *(?<max>[\d.]+k?), avg= *(?<mean>[\d.]+k?)/.exec(job);
    const list = /\bsync percentiles \((?<unit>\w+)\):(?<values>[^a-z]*(?:th=[^a-z]*)+)/.exec(job);
    if (summary?.groups === undefined || list?.groups === undefined) return [];
    const { unit = '', min = '', max = '', mean = '' } = summary.groups;
    const us = (number: string): number =>
      Number(number.replace('k', '')) * (number.endsWith('k') ? 1000 : 1) * (US_PER_UNIT[unit] ?? 1);
    const percentiles = [...list.groups['values']!.matchAll(/([\d.]+)th=\[ *(\d+)\]/g)].map(([, percent, value]) => ({
      percent: Number(percent),
      us: Number(value) * (US_PER_UNIT[list.groups!['unit']!] ?? 1),
    }));
    const name = /^(\S.*?): \(groupid=/.exec(job)?.[1] ?? '';
    const count = Number(/issued rwts: total=(?:\d+,){3}(\d+)/.exec(job)?.[1]) || ASSUMED_FSYNCS;
    return [testOf({ names: [name], minUs: us(min), maxUs: us(max), meanUs: us(mean), count, percentiles })];
  });
}

interface Measured {
  readonly names: readonly string[];
  readonly minUs: number;
  readonly maxUs: number;
  readonly meanUs: number;
  readonly count: number;
  readonly percentiles: readonly { readonly percent: number; readonly us: number }[];
}

/** Percentiles as the buckets of a histogram, whose bounds have to rise. */
function testOf({ names, minUs, maxUs, meanUs, count, percentiles }: Measured): Test {
  const all = [{ percent: 0, us: minUs }, ...percentiles, { percent: 100, us: maxUs }];
  const buckets: HistogramBucket[] = [];
  for (const { percent, us } of all) {
    const upToUs = Math.max(Math.round(us), (buckets.at(-1)?.upToUs ?? -1) + 1);
    buckets.push({ upToUs, cumulativeCount: Math.round((count * percent) / 100) });
  }
  return { names, meanUs, fsyncs: buckets };
}
