// @module-tag long
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { applyEdits } from '../../../src/explain/sentence/edit.ts';
import { simulate } from '../../../src/page/simulate.ts';
import { addFault, faultsOn, INTERVENTIONS, removeFault } from '../../../src/page/stage/interventions.ts';
import type { Recording } from '../../../src/run/recording/recording.ts';

const TEXT = readFileSync('scenarios/leader-crash.yaml', 'utf8').replace('after: 10m', 'after: 12s');
const AT_US = 5_123_457;

function play(text: string) {
  const answer = simulate({ text, replication: 0, version: 'test', record: true });
  if (answer.kind !== 'ran') throw new Error(JSON.stringify(answer));
  return { recording: answer.recording!, settings: answer.settings };
}

/** Everything that happened before a given time. Messages and requests that were in flight have no end time. */
function pastOf({ messages, requests, states, moments }: Recording, untilUs: number): unknown {
  const known = (columns: Readonly<Record<string, Float64Array>>, begin: Float64Array) => {
    const rows = begin.findLastIndex((us) => us < untilUs) + 1;
    return Object.entries(columns)
      .filter(([name]) => name.endsWith('Us'))
      .map(([name, column]) => [name, Array.from(column.subarray(0, rows), (us) => (us < untilUs ? us : undefined))]);
  };
  return {
    messages: known(messages.columns, messages.columns.sentUs),
    requests: known(requests.columns, requests.columns.issuedUs),
    roles: states.map(({ role, committed }) => [known(role, role.atUs), known(committed, committed.atUs)]),
    moments: moments.filter(({ atUs }) => atUs < untilUs),
  };
}

const before = play(TEXT);
const { startUs } = before.recording;
const past = pastOf(before.recording, startUs + AT_US);

describe('a fault added during playback', () => {
  test.each(INTERVENTIONS)('changes only the events after its injection ($action)', (intervention) => {
    const text = applyEdits(TEXT, addFault(TEXT, intervention, { member: 'm2', atUs: AT_US, forUs: 2_000_000 }));
    const { recording } = play(text);
    expect(pastOf(recording, startUs + AT_US)).toEqual(past);
    expect(pastOf(recording, recording.endUs)).not.toEqual(pastOf(before.recording, before.recording.endUs));
    expect(recording.moments).toContainEqual(
      expect.objectContaining({
        atUs: startUs + AT_US,
        kind: 'fault-struck',
        fault: intervention.action,
        member: 'm2',
      }),
    );
  });

  test('is listed under its member and can be removed', () => {
    const text = applyEdits(TEXT, addFault(TEXT, INTERVENTIONS[0]!, { member: 'm2', atUs: AT_US, forUs: 1_000_000 }));
    const { recording, settings } = play(text);
    expect(faultsOn('m1', settings.faults, recording)).toMatchObject([{ number: 0, text: 'killed' }]);
    const [added] = faultsOn('m2', settings.faults, recording);
    expect(added).toMatchObject({ number: 1, text: 'killed', atUs: startUs + AT_US });
    const { faults } = play(applyEdits(text, removeFault(added!))).settings;
    expect(faults).toEqual(before.settings.faults);
  });

  test("can be permanent, and can be the scenario's first fault", () => {
    const calm = applyEdits(TEXT, [{ path: 'faults' }, { path: 'sweep' }]);
    const edits = addFault(calm, INTERVENTIONS[0]!, { member: 'm1', atUs: 1_000_000, forUs: 0 });
    const { settings } = play(applyEdits(calm, edits));
    expect(settings.faults).toMatchObject([{ atUs: 1_000_000, forUs: 0, action: 'crash', target: 'm1' }]);
  });
});
