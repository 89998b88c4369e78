// @module-tag long
import { describe, expect, it } from 'vitest';
import { Streams } from '../../../../src/engine/index.ts';
import { diagnose } from '../../../../src/tools/import/explain/diagnosis.ts';
import { findingsIn } from '../../../../src/tools/import/imported.ts';
import { readText } from '../../../../src/tools/import/sources/files.ts';
import { SEEDS } from '../../../seeds.ts';
import { excerptOf, linesOf, type Paste, singleLogs, wholeLogs } from './excerpts.ts';
import { type Grade, grade, type Recorded, recordedIn } from './oracle.ts';

/** Set ETCDSIM_INCIDENTS to use another file written by scripts/record-incidents.ts. */
const INCIDENTS = recordedIn(process.env['ETCDSIM_INCIDENTS'] ?? new URL('real-incidents.json.br', import.meta.url));
const EXCERPTS_EACH = 15;

const diagnosisOf = ({ files }: Paste) =>
  diagnose(findingsIn(Object.entries(files).flatMap(([source, text]) => readText(text, source) ?? [])));

/** @returns the fraction of diagnoses that are right */
function check(pastesOf: (recorded: Recorded) => readonly Paste[]): number {
  const graded = INCIDENTS.flatMap((recorded) =>
    pastesOf(recorded).map((paste) => ({
      what: `${recorded.name} on ${recorded.version} as ${recorded.format}, ${paste.how}`,
      result: grade(diagnosisOf(paste), recorded, paste),
    })),
  );
  const count = (wanted: Grade): number => graded.filter(({ result }) => result === wanted).length;
  console.info(`${count('right')} right and ${count('inconclusive')} inconclusive, of ${graded.length}`);
  expect(graded.filter(({ result }) => result.startsWith('wrong'))).toEqual([]);
  return count('right') / graded.length;
}

describe('the diagnosis of real incidents', () => {
  it('is never wrong on complete logs, and is right at least nine times in ten', { tags: 'slow' }, () => {
    expect(check((recorded) => [wholeLogs(recorded)])).toBeGreaterThanOrEqual(0.9);
  });

  it('is all clear for healthy clusters, but inconclusive on 3.6, whose logs can hide an alarm', () => {
    const healthy = INCIDENTS.filter(({ name }) => name.startsWith('healthy'));
    const verdicts = healthy.map((each) => `${each.version.slice(0, 3)} ${diagnosisOf(wholeLogs(each)).verdict}`);
    expect(new Set(verdicts)).toEqual(new Set(['3.4 all-clear', '3.5 all-clear', '3.6 inconclusive']));
  });

  it("is never wrong on a single member's log", { tags: 'slow' }, () => {
    expect(check(singleLogs)).toBeGreaterThan(0.5);
  });

  it.for(SEEDS)('is never wrong on random excerpts (seed %i)', { tags: 'slow' }, (seed) => {
    const draws = new Streams(String(seed)).stream('excerpts');
    const random = (): number => draws.below(2 ** 30) / 2 ** 30;
    const right = check((recorded) => {
      const lines = recorded.members.map(linesOf);
      const pastes = Array.from({ length: EXCERPTS_EACH }, () => excerptOf(recorded, lines, random));
      return pastes.filter(({ isDisguised }) => !isDisguised);
    });
    expect(right).toBeGreaterThan(0.3);
  });
});

it('the oracle rejects a wrong member, a wrong cause and a false all-clear', () => {
  const named = (wanted: string): Recorded => INCIDENTS.find(({ name }) => name === wanted)!;
  const recorded = named('leader-paused');
  const [paste, fault] = [wholeLogs(recorded), recorded.faults[0]!];
  const member = recorded.members.find(({ name }) => name !== fault.member)!.name;
  for (const other of [{ member }, { kind: 'crash' }]) {
    expect(grade(diagnosisOf(paste), { ...recorded, faults: [{ ...fault, ...other }] }, paste)).toMatch(/^wrong/);
  }
  expect(grade(diagnosisOf(wholeLogs(named('healthy'))), recorded, paste)).toBe('wrong: all clear');
});

it('the recorded logs contain no paths from the recording machine', () => {
  expect(JSON.stringify(INCIDENTS).match(/\/(?:tmp|home|root|work)\/\S{0,40}/)).toBeNull();
});
