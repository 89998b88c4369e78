/*
 * The CodeMirror editor for the scenario's YAML, synchronised with `session.text` in both directions: every keystroke reaches the
 * session at once, and edits from the page's other controls appear in the editor.
 * There is one editor, which is created when it is first opened. It keeps its cursor and its undo history while it is closed.
 */
import { autocompletion, closeBrackets, completionKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { lintKeymap } from '@codemirror/lint';
import { Annotation, EditorState } from '@codemirror/state';
import { EditorView, highlightActiveLine, hoverTooltip, keymap, lineNumbers } from '@codemirror/view';
import { nextTick, watch } from 'vue';
import type { ScenarioError } from '../../scenario/index.ts';
import { panel } from '../navigation/panel.ts';
import { session } from '../session.ts';
import { completions, meaningOf } from './assistance.ts';
import { diagnostics, positionOf, scrollToMessages } from './diagnostics.ts';
import { look } from './look.ts';

/** Marks changes that come from other controls, so that they are not written back to the session. */
const fromOutside = Annotation.define<boolean>();
let editor: EditorView | undefined;

const help = hoverTooltip(({ state }, pos) => {
  const source = state.doc.toString();
  const start = pos - /[\w.-]*$/.exec(source.slice(0, pos))![0].length;
  const found = meaningOf(source, start);
  if (found === undefined) return null;
  const create = () => {
    const dom = document.createElement('div');
    dom.className = 'meaning';
    dom.textContent = found.help;
    return { dom };
  };
  return { pos: start, end: start + found.key.length, create };
});

const typing = EditorView.updateListener.of(({ docChanged, transactions, state }) => {
  const isTyped = docChanged && !transactions.some((transaction) => transaction.annotation(fromOutside));
  if (isTyped) session.type(state.doc.toString());
});

// Undo must not bring back the text of another question.
watch(session.latestQuestion, () => editor?.setState(newState()));

function newState(): EditorState {
  return EditorState.create({
    doc: session.text.value,
    extensions: [
      lineNumbers(),
      history(),
      highlightActiveLine(),
      EditorView.lineWrapping,
      closeBrackets(),
      yaml(),
      autocompletion({ override: [completions] }),
      // Tab moves on to the next control, as everywhere on the page.
      keymap.of([...completionKeymap, ...historyKeymap, ...lintKeymap, ...defaultKeymap]),
      EditorView.contentAttributes.of({ 'aria-label': 'the scenario as YAML', tabindex: '0' }),
      EditorView.domEventObservers({ blur: () => session.endTyping() }),
      help,
      diagnostics(),
      look,
      typing,
    ],
  });
}

/** Puts the editor into an element, and gives it the focus. */
export function attachEditor(parent: HTMLElement): void {
  editor ??= new EditorView({ state: newState() });
  parent.append(editor.dom);
  showSessionText();
  const [error] = session.errors.value;
  if (error !== undefined) moveCursorTo(error, editor);
  editor.focus();
}

/** Brings the editor up to date. Only what differs is replaced, so that the cursor and the history stay. */
export function showSessionText(): void {
  if (editor === undefined) return;
  const before = editor.state.doc.toString();
  // The editor ends every line with LF. Compared with CRLF text, the change could end in a lone CR, which is a line break of its own.
  const now = editor.state.toText(session.text.value).toString();
  if (before === now) return;
  const shorter = Math.min(before.length, now.length);
  let from = 0;
  while (from < shorter && before[from] === now[from]) from++;
  let suffixLength = 0;
  while (suffixLength < shorter - from && before.at(-1 - suffixLength) === now.at(-1 - suffixLength)) suffixLength++;
  editor.dispatch({
    changes: { from, to: before.length - suffixLength, insert: now.slice(from, now.length - suffixLength) },
    annotations: fromOutside.of(true),
    userEvent: 'input.sentence',
  });
}

/** Opens the editor with the cursor at an error. */
export async function showError(error: ScenarioError): Promise<void> {
  panel.value = 'yaml';
  await nextTick();
  if (editor === undefined) return;
  moveCursorTo(error, editor);
  editor.focus();
}

function moveCursorTo(error: ScenarioError, view: EditorView): void {
  view.dispatch({ selection: { anchor: positionOf(error, view.state) }, scrollIntoView: true });
  scrollToMessages(view);
}
