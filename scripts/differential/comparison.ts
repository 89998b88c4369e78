/*
 * The differential test itself (step.ts defines the terms): runs a sequence on both sides until they differ, and shrinks a sequence
 * that shows a difference. scripts/differential.ts and the tests call it.
 *
 * A *recording* is a sequence with the responses of real members. It is compared like real members, but needs no server.
 */

import type { MemberOverrides } from '../../src/model/etcd/index.ts';
import { type ComparedStep, type FieldDifference, INTENDED_DIFFERENCES } from './intended.ts';
import { shifted } from './offsets.ts';
import { Placeholders } from './placeholders.ts';
import { SimulatedSide } from './simulated-side.ts';
import type { Observation, Reference, Sequence } from './step.ts';

/** The first step of a sequence at which the sides differ in a way that is not intended. */
export interface Difference {
  /** The step's position in the sequence. */
  readonly index: number;
  readonly step: ComparedStep;
  readonly fields: readonly FieldDifference[];
}

export interface SequenceResult {
  /** The compared steps in order, excluding steps that were skipped as impossible. */
  readonly compared: readonly ComparedStep[];
  readonly difference?: Difference;
}

export interface ComparisonOptions {
  /** Changes the simulated members, as a mutant does. */
  readonly overrides?: MemberOverrides | undefined;
  /** Whether each step waits for all watch responses: see `Reference.perform`. The last step always does. */
  readonly isThorough?: boolean;
}

export async function compareSequence(
  sequence: Sequence,
  reference: Reference,
  { overrides, isThorough = false }: ComparisonOptions = {},
): Promise<SequenceResult> {
  const simulation = new SimulatedSide(sequence, reference.release, overrides);
  const placeholders = new Placeholders();
  await reference.begin(sequence);
  const compared: ComparedStep[] = [];
  for (const [index, template] of sequence.steps.entries()) {
    const filled = placeholders.fill(template);
    const situation = { release: reference.release, ...placeholders.revisions };
    if (!simulation.allows(filled) || INTENDED_DIFFERENCES.some(({ skips }) => skips?.(filled, situation))) continue;
    const simulated = shifted(simulation.perform(filled), simulation.offsets, -1);
    const waitsForAll = isThorough || index === sequence.steps.length - 1;
    const real = await reference.perform(filled, waitsForAll ? undefined : simulated.watches.length);
    const step = { ...filled, simulated, real };
    compared.push(step);

    const fields = differingFields(simulated, real).filter(
      (field) => !INTENDED_DIFFERENCES.some(({ covers }) => covers?.(field, step)),
    );
    if (fields.length > 0) return { compared, difference: { index, step, fields } };
    placeholders.learn(filled, real);
    if (INTENDED_DIFFERENCES.some(({ addsEntries }) => addsEntries?.(step))) {
      simulation.restartIndexes();
      await reference.restartIndexes();
    }
  }
  return { compared };
}

/** Compares two values field by field, at any depth. */
export function differingFields(simulated: unknown, real: unknown, path = ''): FieldDifference[] {
  if (simulated === real) return [];
  if (!isComposite(simulated) || !isComposite(real)) return [{ path, simulated, real }];
  const names = new Set([...Object.keys(simulated), ...Object.keys(real)]);
  return [...names].flatMap((name) => differingFields(simulated[name], real[name], path ? `${path}.${name}` : name));
}

function isComposite(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/** Removes smaller and smaller chunks of steps, as long as the remaining steps still show a difference. */
export async function shrinkSequence(
  sequence: Sequence,
  reference: Reference,
  options: ComparisonOptions = {},
): Promise<Sequence> {
  let { steps } = sequence;
  const keepIfDifferent = async (candidate: Sequence['steps']): Promise<boolean> => {
    const { difference } = await compareSequence({ ...sequence, steps: candidate }, reference, options);
    if (difference !== undefined) steps = candidate.slice(0, difference.index + 1);
    return difference !== undefined;
  };
  await keepIfDifferent(steps);
  for (let length = steps.length - 1; length >= 1; length = Math.floor(length / 2)) {
    let start = 0;
    while (start < steps.length - 1) {
      const end = Math.min(start + length, steps.length - 1);
      if (!(await keepIfDifferent([...steps.slice(0, start), ...steps.slice(end)]))) start = end;
    }
  }
  return { ...sequence, steps };
}

export interface Recording extends Sequence {
  /** The etcd release of the real members. */
  readonly release: string;
  /** One for each step that was not skipped. */
  readonly observations: readonly Observation[];
}

/** Records the members' responses, up to the first difference. */
export async function record(
  sequence: Sequence,
  reference: Reference,
  options: ComparisonOptions = {},
): Promise<Recording> {
  const { compared, difference } = await compareSequence(sequence, reference, { ...options, isThorough: true });
  const steps = difference === undefined ? sequence.steps : sequence.steps.slice(0, difference.index + 1);
  return { release: reference.release, ...sequence, steps, observations: compared.map(({ real }) => real) };
}

/** Compares the current simulated server with a recording. */
export function replay(recording: Recording, options: ComparisonOptions = {}): Promise<SequenceResult> {
  const observations = [...recording.observations];
  const reference: Reference = {
    release: recording.release,
    begin: async () => {},
    restartIndexes: async () => {},
    perform: async () => observations.shift() ?? { watches: [] },
  };
  return compareSequence(recording, reference, options);
}

/** Formats the step, followed by one line per differing field. */
export function describeDifference({ index, step, fields }: Difference): string {
  const show = (value: unknown): string => (JSON.stringify(value) ?? 'nothing').slice(0, 300);
  const lines = fields.map(
    ({ path, simulated, real }) => `  ${path}: simulated ${show(simulated)}, real ${show(real)}`,
  );
  return [`step ${index + 1}, at ${step.member}: ${show(step.action)}`, ...lines].join('\n');
}
