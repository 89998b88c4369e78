<!--
  A CodeMirror editor for the scenario's YAML, synchronised with `session.text` in both directions: typing runs the
  scenario after a pause, and edits from the page's other controls appear in the editor.
-->
<script setup lang="ts">
import { autocompletion, closeBrackets, completionKeymap } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { yaml } from '@codemirror/lang-yaml';
import { lintKeymap } from '@codemirror/lint';
import { Annotation, EditorState } from '@codemirror/state';
import { EditorView, highlightActiveLine, hoverTooltip, keymap, lineNumbers } from '@codemirror/view';
import { onBeforeUnmount, onMounted, ref, watch } from 'vue';
import { session } from '../session.js';
import { completions, meaningOf } from './assistance.js';
import { diagnostics } from './diagnostics.js';
import { look } from './look.js';

/** How long a person has to pause before the text is run, ms. */
const DEBOUNCE_MS = 300;

const box = ref<HTMLElement>();
const { text } = session;
/** Marks changes that come from other controls, so that they are not written back to the session. */
const fromOutside = Annotation.define<boolean>();
let editor: EditorView | undefined;
let timer: ReturnType<typeof setTimeout> | undefined;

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

onMounted(() => {
  const changed = EditorView.updateListener.of(({ docChanged, transactions, state }) => {
    if (!docChanged || transactions.some((transaction) => transaction.annotation(fromOutside))) return;
    clearTimeout(timer);
    timer = setTimeout(() => void session.write(state.doc.toString()), DEBOUNCE_MS);
  });
  editor = new EditorView({
    parent: box.value!,
    state: EditorState.create({
      doc: text.value,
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
        help,
        diagnostics(),
        look,
        changed,
      ],
    }),
  });
  editor.focus();
  // On a phone, the editor opens below the run's result, and may be out of view.
  box.value!.scrollIntoView({ block: 'nearest' });
});

onBeforeUnmount(() => {
  clearTimeout(timer);
  editor?.destroy();
});

// Only what differs is replaced, so that the cursor and the history stay.
watch(text, (now) => {
  const before = editor?.state.doc.toString();
  if (editor === undefined || before === undefined || before === now) return;
  const shorter = Math.min(before.length, now.length);
  let from = 0;
  while (from < shorter && before[from] === now[from]) from++;
  let suffixLength = 0;
  while (suffixLength < shorter - from && before.at(-1 - suffixLength) === now.at(-1 - suffixLength)) suffixLength++;
  clearTimeout(timer);
  editor.dispatch({
    changes: { from, to: before.length - suffixLength, insert: now.slice(from, now.length - suffixLength) },
    annotations: fromOutside.of(true),
    userEvent: 'input.sentence',
  });
});
</script>

<template>
  <div ref="box" class="editor" />
</template>

<style scoped>
.editor {
  height: min(48vh, 400px);
  overflow: hidden;
}
</style>
