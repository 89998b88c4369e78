import type { CoreSchedule, CoreSettings, MembershipChange } from './schedule.js';
import { TUNINGS } from './settings.js';

/** Yields simpler versions of a failing schedule. The consumer adopts each that still fails, so `current()` may change at any `yield`. */
export function* simplerCores(current: () => CoreSchedule): Generator<CoreSchedule> {
  const withSettings = (settings: Partial<CoreSettings>): CoreSchedule => ({
    ...current(),
    settings: { ...current().settings, ...settings },
  });
  const { healsWithout: _healsWithout, ...withoutLivenessCheck } = current();
  yield withoutLivenessCheck;
  if (current().healsWithout !== undefined) yield { ...current(), healsWithout: 0 };
  yield withSettings({ spares: 0, learners: 0 });
  for (const name of ['preVote', 'checkQuorum']) yield withSettings({ [name]: false });
  for (const [name, [plain]] of Object.entries(TUNINGS)) yield withSettings({ [name]: plain });
  for (const name of current().settings.without ?? [])
    yield withSettings({ without: current().settings.without!.filter((other) => other !== name) });
  for (const voters of [3, 4]) if (voters < current().settings.voters) yield withSettings({ voters });
  // A whole election or round of replication may be removable, even if none of its steps is by itself.
  for (let size = 2; size <= 12 && current().steps.length < 80; size++) {
    for (let from = 0; from + size < current().steps.length; from++)
      yield { ...current(), steps: current().steps.toSpliced(from, size) };
  }
  for (let i = 0; i < current().steps.length; i++) {
    const { steps } = current();
    for (const change of simplerChanges(steps[i]!.change)) {
      if (current().steps === steps) yield { ...current(), steps: steps.with(i, { ...steps[i]!, change }) };
    }
  }
  // One timeout may replace many ticks.
  for (let i = 0; i < current().steps.length; i++) {
    const { steps } = current();
    if (steps[i]!.action === 'tick') yield { ...current(), steps: steps.with(i, { ...steps[i]!, action: 'campaign' }) };
  }
}

function simplerChanges(change: MembershipChange | undefined): MembershipChange[] {
  if (change === undefined) return [];
  const { members } = change;
  const shorter = members.length < 2 ? [] : members.map((_, i) => ({ ...change, members: members.toSpliced(i, 1) }));
  return [...shorter, { ...change, transition: 'auto' }];
}
