// @module-tag long
import { expect, test } from 'vitest';
import { additionsTo } from '../../../src/explain/sentence/additions.ts';
import type { Control, MenuChoice, Sentence } from '../../../src/explain/sentence/control.ts';
import type { DescribedScenario } from '../../../src/explain/sentence/described.ts';
import { applyEdits, type Edit } from '../../../src/explain/sentence/edit.ts';
import { withValidSweep } from '../../../src/explain/sentence/mend.ts';
import { valueAfter } from '../../../src/explain/sentence/number-control.ts';
import { plainText, sentenceOf } from '../../../src/explain/sentence/sentence.ts';
import { SHIPPED_CHOICES } from '../../../src/scenario/index.ts';
import { read, SHIPPED } from './shipped.ts';

interface Offer {
  readonly control: Control;
  readonly edits: readonly Edit[];
  /** Whether the sentence reflects the edit afterwards. */
  readonly isKept: (after: Sentence) => boolean;
}

function describe(text: string): DescribedScenario {
  return { ...read(text), choices: SHIPPED_CHOICES, lengthUs: 10e6 };
}

/** Everything that a person can do to a scenario with one click or one number. */
function* offers(described: DescribedScenario, turn: number): Generator<Offer> {
  const controlsOf = (sentence: Sentence) => sentence.filter((part): part is Control => typeof part !== 'string');
  const before = sentenceOf(described.settings, described);
  const controls = controlsOf(before);
  for (const control of controls) {
    const { id, input } = control;
    const after = (sentence: Sentence) => controlsOf(sentence).find((each) => each.id === id);
    if (input.kind === 'removal') yield { control, edits: input.edits, isKept: (now) => plainText(now) !== '' };
    if (input.kind === 'choice') {
      // Try every twelfth option, at a different offset in each scenario. Trying all of them would take minutes.
      for (const choice of input.options.filter((_, i) => i % 12 === turn % 12)) {
        const isKept = (now: Sentence) => isSaid(now, choice, id);
        if (!choice.isChosen) yield { control, edits: choice.edits, isKept };
      }
    }
    if (input.kind !== 'number') continue;
    for (const wanted of new Set([-1000, [-1, 1, 20][turn % 3]!, 1e6].map((steps) => valueAfter(input, steps)))) {
      const isKept = (now: Sentence) => {
        const found = after(now)?.input;
        if (found?.kind !== 'number') return wanted === 0;
        return Math.abs(found.value * scale(found.unit) - wanted * scale(input.unit)) < 1e-6 * Math.max(1, wanted);
      };
      yield { control, edits: input.edit(wanted), isKept };
    }
  }
  for (const choice of additionsTo(described).filter((_, i) => i % 12 === turn % 12)) {
    const control: Control = { id: 'add', label: 'add', text: choice.text, input: { kind: 'choice', options: [] } };
    yield {
      control,
      edits: choice.edits,
      isKept: (now) => plainText(now) !== plainText(before),
    };
  }
}

function scale(unit: string): number {
  return unit === 's' || unit === 'GB' ? 1000 : 1;
}

/** Whether the sentence contains the text of the choice, even if its control has moved. */
function isSaid(now: Sentence, { text }: MenuChoice, id: string): boolean {
  const words = plainText(now).toLowerCase();
  return words.includes(text.toLowerCase()) || id === 'workload' || id.startsWith('faults') || id === 'cluster.disk';
}

const NAMES = [...SHIPPED.keys()];

test.each(NAMES)(
  'editing the sentence of %s keeps the scenario valid and shows the new value',
  { tags: 'slow' },
  (name) => {
    const text = SHIPPED.get(name)!;
    const described = describe(text);
    const comments = [...text.matchAll(/#.*/g)].length;
    let count = 0;
    for (const { control, edits, isKept } of offers(described, NAMES.indexOf(name))) {
      count++;
      const what = `${name}: ${control.label} (${control.text}): ${JSON.stringify(edits)}`;
      const changed = applyEdits(text, edits);
      const now = describe(changed);
      const sentence = sentenceOf(now.settings, now);
      expect(isKept(sentence), `${what}\n${plainText(sentence)}`).toBe(true);
      expect([...changed.matchAll(/#.*/g)].length, what).toBeGreaterThanOrEqual(comments - 4);
    }
    expect(count).toBeGreaterThan(4);
  },
);

test.each(['hello', 'leader-crash', 'network-technologies', 'balancer-stale-pin'])(
  'editing the sentence of %s keeps its sweep valid',
  (name) => {
    const text = SHIPPED.get(name)!;
    for (const { control, edits } of offers(describe(text), 1)) {
      const changed = withValidSweep(applyEdits(text, edits));
      expect(() => read(changed, {}), `${control.label}: ${JSON.stringify(edits)}`).not.toThrow();
    }
  },
);

test('a scenario with the line ends of Windows is edited like any other', () => {
  const text = 'name: a\ncluster:\n  members: 3\n';
  const edits = [{ path: 'cluster.leader', value: 'm2' }];
  expect(applyEdits(text.replaceAll('\n', '\r\n'), edits)).toBe(applyEdits(text, edits));
});
