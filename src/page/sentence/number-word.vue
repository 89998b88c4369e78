<!-- An inline number that can be dragged sideways, typed, or changed with the arrow keys. A refused text stays in its field. -->
<script setup lang="ts">
import { nextTick, onBeforeUnmount, ref, watch } from 'vue';
import type { NumberInput } from '../../explain/sentence/control.ts';
import { valueAfter } from '../../explain/sentence/number-control.ts';
import type { TypedNumber } from '../../explain/sentence/typed-number.ts';

const { input, text, read } = defineProps<{
  label: string;
  text: string;
  input: NumberInput;
  /** Reads a typed text, or refuses it. */
  read: (typed: string) => TypedNumber;
}>();
const emit = defineEmits<{
  /** `continues` is true for every change after the first of one drag or one held key. */
  change: [value: number, input: NumberInput, continues: boolean];
  /** Whether the number is being dragged. */
  hold: [isHeld: boolean];
  /** Why the typed text is refused; empty when that no longer applies. */
  refuse: [problem: string];
}>();

const STEP_PX = 4;

const word = ref<HTMLElement>();
const field = ref<HTMLInputElement>();
/** The content of the text field; undefined unless the user is typing. */
const typed = ref<string>();
const isRefused = ref(false);
const widthPx = ref<number>();
let drag: { readonly x: number; readonly input: NumberInput; value: number; hasMoved: boolean } | undefined;

function press(event: PointerEvent): void {
  if (event.button !== 0) return;
  word.value!.setPointerCapture(event.pointerId);
  drag = { x: event.clientX, input, value: input.value, hasMoved: false };
}

function onDrag({ clientX }: PointerEvent): void {
  if (drag === undefined) return;
  const steps = Math.trunc((clientX - drag.x) / STEP_PX);
  const value = valueAfter(drag.input, steps);
  if (value === drag.value) return;
  // Keep the width during a drag, so that the following text does not move when the number gets shorter.
  if (widthPx.value === undefined) emit('hold', true);
  widthPx.value ??= word.value!.offsetWidth;
  const continues = drag.hasMoved;
  drag.value = value;
  drag.hasMoved = true;
  emit('change', value, drag.input, continues);
}

function release(): void {
  const wasClick = drag !== undefined && !drag.hasMoved;
  drag = undefined;
  if (widthPx.value !== undefined) emit('hold', false);
  widthPx.value = undefined;
  if (wasClick) void startTyping();
}

/** Opens the field. Without a first character, it shows the value with its unit, selected. */
async function startTyping(firstCharacter?: string): Promise<void> {
  typed.value = firstCharacter ?? `${input.value}${input.unit}`;
  await nextTick();
  field.value?.focus();
  if (firstCharacter === undefined) field.value?.select();
}

function applyTyped({ type }: Event): void {
  if (typed.value === undefined) return;
  // An empty field leaves the value as it is.
  const result = typed.value.trim() === '' ? { value: input.value } : read(typed.value);
  if ('problem' in result) {
    setProblem(result.problem);
    return;
  }
  // After a blur, the focus has already moved on.
  if (type === 'blur') dropTyped();
  else void closeField();
  if (result.value !== input.value) emit('change', result.value, input, false);
}

function dropTyped(): void {
  typed.value = undefined;
  setProblem('');
}

async function closeField(): Promise<void> {
  dropTyped();
  await nextTick();
  word.value?.focus();
}

function setProblem(problem: string): void {
  if (problem !== '' || isRefused.value) emit('refuse', problem);
  isRefused.value = problem !== '';
}

// A refused text is dropped when the number changes in another way.
watch(
  () => input.value,
  () => {
    if (isRefused.value) dropTyped();
  },
);
onBeforeUnmount(() => setProblem(''));

const STEPS: Readonly<Record<string, number>> = {
  ArrowUp: 1,
  ArrowRight: 1,
  ArrowDown: -1,
  ArrowLeft: -1,
  PageUp: 10,
  PageDown: -10,
};

function key(event: KeyboardEvent): void {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const steps = STEPS[event.key];
  if (event.key === 'Enter') void startTyping();
  else if (/^[\d.,-]$/.test(event.key)) void startTyping(event.key);
  else if (steps !== undefined) {
    const value = valueAfter(input, steps * (event.shiftKey ? 10 : 1));
    if (value !== input.value) emit('change', value, input, event.repeat);
  } else return;
  event.preventDefault();
}
</script>

<template>
  <input
    v-if="typed !== undefined"
    ref="field"
    v-model="typed"
    inputmode="decimal"
    :aria-label="label"
    :aria-invalid="isRefused"
    :style="{ width: `${Math.max(2, typed.length) + 1}ch` }"
    @keydown.enter.prevent="applyTyped"
    @keydown.esc.prevent="closeField"
    @blur="applyTyped"
  >
  <span
    v-else
    ref="word"
    role="spinbutton"
    tabindex="0"
    :aria-label="label"
    :aria-valuenow="input.value"
    :aria-valuemin="input.min"
    :aria-valuemax="input.max"
    :aria-valuetext="text"
    :title="`${label}: drag sideways, or click to type`"
    :style="{ minWidth: widthPx === undefined ? undefined : `${widthPx}px` }"
    @pointerdown="press"
    @pointermove="onDrag"
    @pointerup="release"
    @pointercancel="release"
    @keydown="key"
  >{{ text }}</span>
</template>

<style scoped>
span {
  display: inline-block;
  cursor: ew-resize;
  touch-action: pan-y;
  user-select: none;
  -webkit-user-select: none;
}
input {
  font: inherit;
  letter-spacing: inherit;
  color: var(--control);
  background: var(--fill);
  border: 0;
  border-radius: 6px;
  padding: 0 4px;
}
input[aria-invalid="true"] {
  color: var(--trouble);
  outline: 2px solid var(--trouble);
}
</style>
