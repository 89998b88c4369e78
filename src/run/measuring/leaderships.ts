/** An interval in which one member was the leader. */
export interface Leadership {
  readonly member: string;
  readonly fromUs: number;
  readonly toUs: number;
}

interface SomeEvent {
  readonly kind: string;
  readonly atUs: number;
  readonly member?: string;
}

/**
 * Who led, and when, in chronological order.
 *
 * A leader that was cut off may not know that another one has replaced it. Then the new one counts.
 *
 * @param events in chronological order, with all `RoleEvent`s; others do not matter
 */
export function leadershipsOf(events: readonly SomeEvent[], endUs: number): readonly Leadership[] {
  const all: Leadership[] = [];
  let current: { readonly member: string; readonly fromUs: number } | undefined;
  const end = (toUs: number): void => {
    if (current !== undefined && toUs > current.fromUs) all.push({ ...current, toUs });
    current = undefined;
  };
  for (const { kind, member, atUs } of events) {
    if (kind === 'became-leader' && member !== undefined) {
      end(atUs);
      current = { member, fromUs: atUs };
    } else if ((kind === 'crashed' || kind === 'stepped-down') && current?.member === member) end(atUs);
  }
  end(endUs);
  return all;
}

/** Who led, on the time axis of a figure. That axis counts from the start of the workload. */
export interface Leaders {
  readonly spans: readonly { readonly member: string; readonly fromSec: number; readonly toSec: number }[];
  /** The end of the run. Where no span covers a time before it, nobody led. */
  readonly endSec: number;
}

/** Converts leaderships to seconds since `startUs`, and drops those that had ended by then. */
export function leadersOver(
  leaderships: readonly Leadership[],
  { startUs, endUs }: { readonly startUs: number; readonly endUs: number },
): Leaders {
  const secOf = (us: number): number => Math.max(0, us - startUs) / 1e6;
  const spans = leaderships
    .filter(({ toUs }) => toUs > startUs)
    .map(({ member, fromUs, toUs }) => ({ member, fromSec: secOf(fromUs), toSec: secOf(toUs) }));
  return { spans, endSec: secOf(endUs) };
}
