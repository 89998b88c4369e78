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
  let present: { readonly member: string; readonly fromUs: number } | undefined;
  const end = (toUs: number): void => {
    if (present !== undefined && toUs > present.fromUs) all.push({ ...present, toUs });
    present = undefined;
  };
  for (const { kind, member, atUs } of events) {
    if (kind === 'became-leader' && member !== undefined) {
      end(atUs);
      present = { member, fromUs: atUs };
    } else if ((kind === 'crashed' || kind === 'stepped-down') && present?.member === member) end(atUs);
  }
  end(endUs);
  return all;
}
