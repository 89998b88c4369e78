import { type Diagnostic, linter, setDiagnosticsEffect } from '@codemirror/lint';
import { type EditorState, type Extension, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view';
import { readScenario } from '../../explain/read-scenario.js';
import type { ScenarioError } from '../../scenario/index.js';

/** How long a person has to pause before a text is checked, ms. */
const DEBOUNCE_MS = 250;

/** Underlines errors in a scenario, and says beside each what is expected. */
export function diagnostics(): Extension {
  return [linter(({ state }) => diagnosticsOf(state), { delay: DEBOUNCE_MS, tooltipFilter: () => [] }), messages];
}

function diagnosticsOf(state: EditorState): Diagnostic[] {
  return problemsIn(state.doc.toString()).flatMap(({ error, isWarning }) => {
    const { place } = error;
    if (place.kind !== 'file') return [];
    const line = state.doc.line(Math.min(place.line, state.doc.lines));
    const from = Math.min(line.from + place.column - 1, line.to);
    const wordLength = /^[^\s,}\]#]+/.exec(state.sliceDoc(from, line.to))?.[0].length ?? 0;
    const severity = isWarning ? 'warning' : 'error';
    return [{ from, to: Math.min(from + Math.max(1, wordLength), state.doc.length), severity, message: textOf(error) }];
  });
}

function problemsIn(text: string) {
  const parsed = readScenario(text, { sweep: 'by-value' });
  const isWarning = parsed.ok;
  return (parsed.ok ? parsed.warnings : parsed.errors).map((error) => ({ error, isWarning }));
}

function textOf({ message, hint, examples = [] }: ScenarioError): string {
  return hint === undefined ? message : `${message}; ${[hint, ...examples].join('\n')}`;
}

class Message extends WidgetType {
  readonly text: string;

  constructor(text: string) {
    super();
    this.text = text;
  }

  override eq(other: Message): boolean {
    return other.text === this.text;
  }

  toDOM(): HTMLElement {
    const element = document.createElement('span');
    element.className = 'diagnostic';
    element.textContent = this.text;
    return element;
  }
}

/** Shows the first message of each line at the end of that line. Further errors on the line are only underlined. */
const messages = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(shown, { effects, changes, state }) {
    const found = effects.find((effect) => effect.is(setDiagnosticsEffect));
    if (found === undefined) return shown.map(changes);
    const byLine = new Map<number, string>();
    for (const { from, message } of found.value as readonly Diagnostic[]) {
      const { to } = state.doc.lineAt(from);
      if (!byLine.has(to)) byLine.set(to, message);
    }
    const widgets = [...byLine].map(([to, text]) =>
      Decoration.widget({ widget: new Message(text), side: 1 }).range(to),
    );
    return Decoration.set(widgets, true);
  },
  provide: (field) => EditorView.decorations.from(field),
});
