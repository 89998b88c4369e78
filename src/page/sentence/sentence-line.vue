<!--
  Shows the scenario as an English sentence that the user can edit. The sentence is a list of plain strings and
  *controls*: numbers to drag, words with a menu, and buttons that remove a clause. Each control edits the scenario's
  YAML. If a run is *pinned* for comparison, its differing values appear before the controls.
-->
<script setup lang="ts">
import { computed, onBeforeUpdate, onUpdated, ref, shallowRef } from 'vue';
import { additionsTo } from '../../explain/sentence/additions.ts';
import { comparisonsOf, differencesOf } from '../../explain/sentence/comparison.ts';
import type { MenuChoice, NumberInput } from '../../explain/sentence/control.ts';
import type { Edit } from '../../explain/sentence/edit.ts';
import { inOrderOfTime } from '../../explain/sentence/fault-clause.ts';
import { plainText, sentenceOf, UNKNOWN_LENGTH_US } from '../../explain/sentence/sentence.ts';
import { checkTypedNumber } from '../../explain/sentence/typed-number.ts';
import { SHIPPED_CHOICES } from '../../scenario/index.ts';
import YamlError from '../editor/yaml-error.vue';
import { session, validScenario } from '../session.ts';
import ChoiceMenu from './choice-menu.vue';
import NumberWord from './number-word.vue';

const { only } = defineProps<{
  /** In an embed: the id of the one word that can be changed; empty for none. */
  only?: string;
}>();

const { pinned, errors, isComparing } = session;
/** The order of the fault clauses, frozen during a drag so that a clause stays under the pointer when its time passes another. */
const heldOrder = shallowRef<readonly number[]>();

const described = computed(() => {
  const recording = session.run.value?.recording;
  const lengthUs = recording === undefined ? UNKNOWN_LENGTH_US : recording.endUs - recording.startUs;
  return { ...session.valid.value!, choices: SHIPPED_CHOICES, lengthUs, faultOrder: heldOrder.value };
});
const sentence = computed(() => sentenceOf(described.value.settings, described.value));
/** Each control with the punctuation around it, which must stay on its line. */
const pieces = computed(() => {
  const [opening, closing] = [/\($/, /^[.,)]+/];
  const isControl = (i: number): boolean => typeof sentence.value[i] === 'object';
  const punctuationAt = (i: number, mark: RegExp): string => {
    const part = sentence.value[i];
    return typeof part === 'string' ? (mark.exec(part)?.[0] ?? '') : '';
  };
  return sentence.value.map((part, i) => {
    if (typeof part !== 'string')
      return { part, before: punctuationAt(i - 1, opening), after: punctuationAt(i + 1, closing) };
    const rest = isControl(i - 1) ? part.replace(closing, '') : part;
    return { part: isControl(i + 1) ? rest.replace(opening, '') : rest, before: '', after: '' };
  });
});
/** A long sentence is set in a smaller font. */
const isLong = computed(() => plainText(sentence.value).length > 280);
const additions = computed(() => additionsTo(described.value));
const comparisons = computed(() => comparisonsOf(described.value));

/** The sentence of the pinned run. */
const pinnedSentence = computed(() => {
  if (pinned.value === undefined) return undefined;
  const scenario = session.counterpart.value ?? validScenario(pinned.value.text);
  return sentenceOf((scenario ?? pinned.value).settings, { data: scenario?.data ?? {} });
});
const differences = computed(() => pinnedSentence.value && differencesOf(sentence.value, pinnedSentence.value));

function compare({ edits }: MenuChoice): void {
  session.pin(edits);
}

function setNumber(value: number, input: NumberInput, continues: boolean): void {
  void session.edit(input.edit(value), { continues });
}

/** Reads what is typed into a number's field. */
function readerOf(id: string, input: NumberInput) {
  return (typed: string) => checkTypedNumber(described.value.text, { id, input }, typed);
}
/** Why the number that was last typed is refused; empty if it is not. */
const refusal = ref('');

const line = ref<HTMLElement>();
const heightPx = ref<number>();

/** Freezes the minimum height and the clause order during a drag, so that the page does not shift. */
function hold(isHeld: boolean): void {
  heightPx.value = isHeld ? line.value!.offsetHeight : undefined;
  heldOrder.value = isHeld ? inOrderOfTime(described.value.settings.faults) : undefined;
}

// A word that moves to another place in the sentence would lose the focus.
let focused: Element | null = null;
onBeforeUpdate(() => {
  focused = line.value?.contains(document.activeElement) ? document.activeElement : null;
});
onUpdated(() => {
  if (focused instanceof HTMLElement && focused.isConnected && document.activeElement === document.body)
    focused.focus();
});

function remove(edits: readonly Edit[]): void {
  void session.edit(edits);
}

function choose({ edits }: MenuChoice): void {
  void session.edit(edits);
}
</script>

<template>
  <div class="sentence">
    <h1
      ref="line"
      :style="{ minHeight: heightPx === undefined ? undefined : `${heightPx}px` }"
      :class="{ long: isLong }" :inert="errors.length > 0"
    >
      <template v-for="({ part, before, after }, i) in pieces" :key="typeof part === 'string' ? i : part.id">
        <template v-if="typeof part === 'string'">{{ part }}</template>
        <span v-else :class="{ joined: only === undefined || part.id === only }"
          >{{ before }}<span v-if="differences?.instead.has(part.id)" class="instead">{{ differences.instead.get(part.id) }} | </span>
          <template v-if="only !== undefined && (part.id !== only || part.input.kind !== 'number')">{{ part.text }}</template>
          <NumberWord
            v-else-if="part.input.kind === 'number'"
            class="control"
            :label="part.label"
            :text="part.text"
            :input="part.input"
            :read="readerOf(part.id, part.input)"
            @refuse="refusal = $event"
            @change="setNumber"
            @hold="hold"
          />
          <ChoiceMenu
            v-else-if="part.input.kind === 'choice'"
            class="control"
            :label="part.label"
            :choices="part.input.options"
            @choose="choose"
            >{{ part.text }}</ChoiceMenu
          >
          <span v-else class="removal screen-only">
            <button type="button" :aria-label="part.label" :title="part.label" @click="remove(part.input.edits)">×</button>
          </span>{{ after }}</span>
      </template>
      <template v-if="only === undefined">
        {{ ' ' }}
        <ChoiceMenu class="add screen-only" label="add to the scenario" :choices="additions" @choose="choose">add …</ChoiceMenu>
        <span class="gap" />
        <ChoiceMenu
          v-if="!isComparing"
          class="add screen-only"
          label="keep this run beside another"
          :choices="comparisons"
          @choose="compare"
          >compare with …</ChoiceMenu
        >
        <button v-else class="add screen-only" type="button" @click="session.unpin()">stop comparing</button>
      </template>
    </h1>
    <p v-if="refusal" class="note refusal" role="alert">{{ refusal }}</p>
    <YamlError v-if="errors.length > 0" class="note">
      Until it is fixed, the page shows the last valid scenario, which cannot be changed here.
    </YamlError>
    <p v-else-if="pinnedSentence && !differences?.isAll" class="note">Compared with: {{ plainText(pinnedSentence) }}</p>
  </div>
</template>

<style scoped>
h1 {
  font-weight: 400;
  font-size: 23px;
  line-height: 1.65;
  letter-spacing: -0.015em;
  max-width: 1200px;
}
h1 :deep(button) {
  display: inline;
  min-height: 0;
  padding: 0;
  border-radius: 0;
  background: none;
  letter-spacing: inherit;
  text-align: inherit;
}
.joined {
  white-space: nowrap;
}
.joined > * {
  white-space: normal;
}
h1 :deep(.control) {
  color: var(--control);
  font-weight: 500;
  border-bottom: 2px dotted color-mix(in srgb, var(--control) 55%, transparent);
  line-height: 1.25;
}
h1 :deep(.control:hover) {
  border-bottom-style: solid;
}
h1 :deep(.add) {
  color: var(--soft);
  font-size: 16px;
}
h1 :deep(.add:hover) {
  color: var(--control);
}
.gap {
  margin-inline-start: 10px;
}
h1.long {
  font-size: 21px;
}
h1[inert] {
  --control: var(--soft);
  color: var(--soft);
}
.instead,
.note {
  color: var(--soft);
}
.note {
  margin-top: 8px;
  max-width: 1200px;
}
.refusal {
  color: var(--trouble);
}
/* Takes no room, so that nothing moves when it appears. */
.removal {
  position: relative;
}
.removal button {
  position: absolute;
  left: -5px;
  top: -14px;
  width: 24px;
  height: 24px;
  font-size: 16px;
  line-height: 24px;
  text-align: center;
  color: var(--soft);
  opacity: 0;
  transition: opacity 0.15s;
}
h1:hover .removal button,
.removal button:focus-visible {
  opacity: 1;
}
.removal button:hover {
  color: var(--trouble);
}
/* Touch screens have no hover, so the button is always visible, and inline. */
@media (hover: none) {
  h1 .removal button {
    position: static;
    margin-inline: 5px 2px;
    border-radius: 50%;
    background: var(--fill);
    opacity: 1;
  }
}
@media (max-width: 860px) {
  h1 {
    font-size: 21px;
  }
}
@media (max-width: 520px) {
  h1,
  h1.long {
    font-size: 17px;
    line-height: 1.55;
  }
  h1 :deep(.add) {
    font-size: 14px;
  }
}
</style>
