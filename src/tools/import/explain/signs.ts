import type { HistogramBucket } from '../../../engine/index.ts';
import { durationText } from '../../../words/duration.ts';
import { countText } from '../../../words/number.ts';
import { timedFsyncs } from '../facts/disk.ts';
import type { MeasuredMember } from '../members.ts';
import { inputsOfKind, type ParsedInput } from '../parsed-input.ts';
import { FSYNC } from '../samples.ts';

/** Source: etcd's FAQ wants 99 % of all fsyncs below 10 ms. */
const GOOD_P99_US = 10_000;
const MIN_FSYNCS = 100;
/** Thresholds for slow fsyncs. The first two risk an election at the default timeout; the last delays a heartbeat. */
const TAILS_US = [1_024_000, 512_000, 128_000];

const DISK_HELP = 'What helps: A disk with faster fsyncs, such as an SSD that etcd has to itself.';

/** Judges disks by evidence without a known time span: a single fsync histogram, or a fio test. One paragraph each. */
export function signsWithoutTime(
  members: readonly MeasuredMember[],
  parsedInputs: readonly ParsedInput[],
): readonly string[] {
  const untimed = members.filter(({ seconds, isSinceStart }) => seconds === undefined && isSinceStart);
  return [
    ...untimed.flatMap(({ name, now }) => {
      const buckets = now.histogram(FSYNC);
      const count = timedFsyncs(now);
      if (count < MIN_FSYNCS) return [];
      const meanUs = (1e6 * (now.withTotals().value(`${FSYNC}_sum`) ?? 0)) / count;
      return `${diskText(`The disk of ${name}`, buckets, meanUs)}\nThe histogram counts since the member's start, and does not say when.`;
    }),
    ...inputsOfKind(parsedInputs, 'disk-test').map(({ source, fsyncs, meanUs, isScraped }) =>
      diskText(isScraped ? `The disk in ${source}` : `The disk that fio tested (${source})`, fsyncs, meanUs),
    ),
  ];
}

function diskText(subject: string, buckets: readonly HistogramBucket[], meanUs: number): string {
  const p99Bucket = buckets.findIndex(
    ({ cumulativeCount }) => cumulativeCount >= Math.floor(0.99 * buckets.at(-1)!.cumulativeCount),
  );
  const [fromUs, toUs] = [buckets[p99Bucket - 1]?.upToUs ?? 0, buckets[p99Bucket]!.upToUs];
  const p99 = Number.isFinite(toUs) ? `up to ${durationText(toUs)}` : `over ${durationText(fromUs)}`;
  const tail = tailText(buckets);
  const values = `an fsync takes ${durationText(meanUs)} on average, the p99 is ${p99} where etcd wants under 10 ms${tail ?? ''}.`;
  // The p99 is only known to lie in a bucket, which may straddle the 10 ms limit.
  if (fromUs >= GOOD_P99_US || toUs > 2 * GOOD_P99_US) return `${subject} is too slow: ${values}\n${DISK_HELP}`;
  if (tail !== undefined) return `${subject} stalls at times: ${values}\n${DISK_HELP}`;
  return `${subject} is ${toUs <= GOOD_P99_US ? 'fast enough' : 'borderline'}: ${values}`;
}

/** The slowest fsyncs, which a p99 hides. */
function tailText(buckets: readonly HistogramBucket[]): string | undefined {
  const count = buckets.at(-1)!.cumulativeCount;
  for (const tailUs of TAILS_US) {
    const below = buckets.find(({ upToUs }) => upToUs >= tailUs);
    const slower = count - (below?.cumulativeCount ?? count);
    if (slower === 0) continue;
    const effect = tailUs === TAILS_US.at(-1) ? 'delay a heartbeat' : 'risk an election';
    return `, and ${countText(slower)} of ${countText(count)} fsyncs took over ${durationText(below!.upToUs)}, long enough to ${effect}`;
  }
  return undefined;
}
