/* Underlines the errors and warnings in the YAML editor, and explains each of them below its line. */
import { type Diagnostic, linter, setDiagnosticsEffect } from '@codemirror/lint';
import { type EditorState, type Extension, StateField, type Transaction } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view';
import { readScenario } from '../../explain/read-scenario.ts';
import type { ScenarioError } from '../../scenario/index.ts';

/** How long a person has to pause before a text is checked, ms. */
const DEBOUNCE_MS = 250;
/** Further problems on the same line are only underlined. */
const MAX_MESSAGES_PER_LINE = 3;

interface ExplainedDiagnostic extends Diagnostic {
  /** What is shown after the messages of the line, such as a list of all valid names; may be empty. */
  readonly details: string;
}

export function diagnostics(): Extension {
  return [
    linter(({ state }) => diagnosticsOf(state), { delay: DEBOUNCE_MS, tooltipFilter: () => [] }),
    messages,
    EditorView.updateListener.of(({ view, transactions }) => {
      if (view.hasFocus && transactions.some((each) => diagnosticsIn(each)?.length)) scrollToMessages(view);
    }),
  ];
}

/** Brings the messages of the cursor's line into view, if it has any. They may lie below the editor's edge. */
export function scrollToMessages(view: EditorView): void {
  requestAnimationFrame(() => {
    const line = view.dom.querySelector('.cm-activeLine:has(.diagnostic)');
    line?.scrollIntoView({ block: 'nearest' });
  });
}

/** The offset of an error in the editor's text. */
export function positionOf({ place }: ScenarioError, { doc }: EditorState): number {
  if (place.kind !== 'file') return 0;
  const line = doc.line(Math.min(place.line, doc.lines));
  return Math.min(line.from + place.column - 1, line.to);
}

function diagnosticsOf(state: EditorState): ExplainedDiagnostic[] {
  const parsed = readScenario(state.doc.toString(), { sweep: 'by-value' });
  const severity = parsed.ok ? 'warning' : 'error';
  const problems = (parsed.ok ? parsed.warnings : parsed.errors).filter(({ place }) => place.kind === 'file');
  return problems.map((problem) => {
    const from = positionOf(problem, state);
    const wordLength = /^[^\s,}\]#]+/.exec(state.sliceDoc(from, state.doc.lineAt(from).to))?.[0].length ?? 0;
    return { from, to: Math.min(from + Math.max(1, wordLength), state.doc.length), severity, ...wordsOf(problem) };
  });
}

/** Puts the hint directly after the first clause of the message, because the other clauses can be a long list of names. */
function wordsOf({ path, message, hint, examples = [] }: ScenarioError): { message: string; details: string } {
  const key = path === '' ? '' : `${path}: `;
  if (hint === undefined) return { message: `${key}${message}`, details: '' };
  const [problem, ...clauses] = message.split('; ');
  return {
    message: `${key}${problem}; ${[hint, ...examples].join('\n')}`,
    details: clauses.length === 0 ? '' : `${key}${clauses.join('; ')}`,
  };
}

function diagnosticsIn({ effects }: Transaction): readonly ExplainedDiagnostic[] | undefined {
  return effects.find((effect) => effect.is(setDiagnosticsEffect))?.value as ExplainedDiagnostic[] | undefined;
}

/** The messages of one line, followed by their details. */
class LineMessages extends WidgetType {
  readonly paragraphs: readonly { readonly text: string; readonly className: string }[];

  constructor(problems: readonly ExplainedDiagnostic[]) {
    super();
    this.paragraphs = [
      ...problems.map(({ message }) => ({ text: message, className: '' })),
      ...problems.map(({ details }) => ({ text: details, className: 'details' })),
    ].filter(({ text }) => text !== '');
  }

  override eq(other: LineMessages): boolean {
    return JSON.stringify(other.paragraphs) === JSON.stringify(this.paragraphs);
  }

  toDOM(): HTMLElement {
    const element = document.createElement('span');
    element.className = 'diagnostic';
    for (const { text, className } of this.paragraphs) {
      element.append(Object.assign(document.createElement('span'), { textContent: text, className }));
    }
    return element;
  }
}

const messages = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(shown, transaction) {
    const found = diagnosticsIn(transaction);
    if (found === undefined) return shown.map(transaction.changes);
    const byLineEnd = Map.groupBy(found, ({ from }) => transaction.state.doc.lineAt(from).to);
    const widgets = [...byLineEnd].map(([to, problems]) =>
      Decoration.widget({ widget: new LineMessages(problems.slice(0, MAX_MESSAGES_PER_LINE)), side: 1 }).range(to),
    );
    return Decoration.set(widgets, true);
  },
  provide: (field) => EditorView.decorations.from(field),
});
