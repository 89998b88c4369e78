import { exp, pow } from './elementary.ts';
import { type HistogramBucket, HistogramCurve } from './histogram.ts';
import { invariant } from './invariant.ts';
import type { Stream } from './streams.ts';

/** How long something takes. All times in µs; every draw is rounded to a whole µs and is never negative. */
export type DurationDistribution =
  | { readonly kind: 'constant'; readonly valueUs: number }
  | { readonly kind: 'uniform'; readonly minUs: number; readonly maxUs: number }
  /** Negative draws become 0. */
  | { readonly kind: 'normal'; readonly meanUs: number; readonly sdUs: number }
  | { readonly kind: 'exponential'; readonly meanUs: number }
  /** `sigma` is the standard deviation of the logarithm. */
  | { readonly kind: 'lognormal'; readonly medianUs: number; readonly sigma: number }
  /** P(X > x) = (scale / x)^shape for x >= scale. */
  | { readonly kind: 'pareto'; readonly scaleUs: number; readonly shape: number }
  /** Interpolates linearly between the samples. Needs at least one. */
  | { readonly kind: 'empirical'; readonly samplesUs: readonly number[] }
  /** Prometheus buckets in ascending order, with cumulative counts. `HistogramCurve` says how values lie within them. */
  | { readonly kind: 'histogram'; readonly buckets: readonly HistogramBucket[] }
  /** Draws one of the parts by weight, then a value from that part. */
  | {
      readonly kind: 'mixture';
      readonly parts: readonly { readonly weight: number; readonly of: DurationDistribution }[];
    };

export type Sampler = () => number;

/**
 * Makes a sampler of whole µs.
 *
 * @param stream owned by this sampler alone
 * @throws InvariantError for an impossible parameter (in a scenario file, these are rejected earlier)
 */
export function sampler(of: DurationDistribution, stream: Stream): Sampler {
  const draw = rawSampler(of, stream);
  return () => Math.max(Math.round(draw()), 0);
}

function rawSampler(of: DurationDistribution, stream: Stream): Sampler {
  switch (of.kind) {
    case 'constant':
      return () => of.valueUs;
    case 'uniform': {
      invariant(of.maxUs >= of.minUs, 'uniform: max below min', { minUs: of.minUs, maxUs: of.maxUs });
      const width = of.maxUs - of.minUs;
      return () => of.minUs + width * stream.uniform();
    }
    case 'normal':
      return () => of.meanUs + of.sdUs * stream.normal();
    case 'exponential':
      return () => of.meanUs * stream.exponential();
    case 'lognormal':
      return () => of.medianUs * exp(of.sigma * stream.normal());
    case 'pareto': {
      invariant(of.shape > 0, 'pareto: shape must be positive', { shape: of.shape });
      return () => of.scaleUs / pow(1 - stream.uniform(), 1 / of.shape);
    }
    case 'empirical': {
      const sorted = Float64Array.from(of.samplesUs).sort();
      invariant(sorted.length > 0, 'empirical: needs a sample');
      const lastIndex = sorted.length - 1;
      return () => {
        const position = stream.uniform() * lastIndex;
        const below = Math.floor(position);
        const low = sorted[below]!;
        return low + (position - below) * (sorted[below < lastIndex ? below + 1 : lastIndex]! - low);
      };
    }
    case 'histogram': {
      const curve = new HistogramCurve(of.buckets);
      return () => curve.sample(stream);
    }
    case 'mixture': {
      const total = of.parts.reduce((sum, part) => sum + part.weight, 0);
      invariant(total > 0, 'mixture: weights must add up to more than 0');
      const samplers = of.parts.map((part) => rawSampler(part.of, stream));
      return () => {
        let position = stream.uniform() * total;
        for (let i = 0; i < samplers.length - 1; i++) {
          position -= of.parts[i]!.weight;
          if (position < 0) return samplers[i]!();
        }
        return samplers[samplers.length - 1]!();
      };
    }
  }
}

/** Mean of a distribution, µs, where it is finite and has a closed form or samples. */
export function meanUs(of: DurationDistribution): number {
  switch (of.kind) {
    case 'constant':
      return of.valueUs;
    case 'uniform':
      return (of.minUs + of.maxUs) / 2;
    case 'normal':
    case 'exponential':
      return of.meanUs;
    case 'lognormal':
      return of.medianUs * exp((of.sigma * of.sigma) / 2);
    case 'pareto':
      return of.shape > 1 ? (of.scaleUs * of.shape) / (of.shape - 1) : Number.POSITIVE_INFINITY;
    case 'empirical': {
      // The mean of the piecewise linear inverse: trapezoids between neighbouring samples.
      const sorted = Float64Array.from(of.samplesUs).sort();
      const lastIndex = sorted.length - 1;
      if (lastIndex === 0) return sorted[0]!;
      let sum = 0;
      for (let i = 0; i < lastIndex; i++) sum += (sorted[i]! + sorted[i + 1]!) / 2;
      return sum / lastIndex;
    }
    case 'histogram':
      return new HistogramCurve(of.buckets).meanUs;
    case 'mixture': {
      const total = of.parts.reduce((sum, part) => sum + part.weight, 0);
      return of.parts.reduce((sum, part) => sum + (part.weight / total) * meanUs(part.of), 0);
    }
  }
}
