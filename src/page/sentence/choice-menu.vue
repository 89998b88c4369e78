<!-- An inline button that opens a listbox of grouped choices in a popover, with arrow-key navigation and type-ahead. -->
<script setup lang="ts">
import { least } from 'd3-array';
import { computed, nextTick, ref, shallowRef } from 'vue';
import type { MenuChoice } from '../../explain/sentence/control.ts';

defineOptions({ inheritAttrs: false });
const { choices } = defineProps<{ label: string; choices: readonly MenuChoice[] }>();
const emit = defineEmits<{ choose: [choice: MenuChoice] }>();

const button = ref<HTMLButtonElement>();
const list = ref<HTMLElement>();
const isOpen = ref(false);

const groups = computed(() => {
  const found = new Map<string, MenuChoice[]>();
  for (const choice of choices) found.set(choice.heading ?? '', [...(found.get(choice.heading ?? '') ?? []), choice]);
  return [...found];
});

/** Longer lists are laid out in columns, so that they need no scrolling. */
const MAX_IN_A_COLUMN = 10;
/** With more choices than this, only the hovered or focused choice is explained, below the list. */
const MAX_EXPLAINED = 20;
const isWide = computed(() => choices.length > MAX_IN_A_COLUMN && groups.value.length > 1);
const isDense = computed(() => choices.length > MAX_EXPLAINED);
const pointed = shallowRef<MenuChoice>();
const focused = shallowRef<MenuChoice>();

const MARGIN_PX = 12;

/** Puts the list below the button, or above it if it does not fit and there is more room above. */
function positionList(): void {
  const anchor = button.value!.getBoundingClientRect();
  const { style } = list.value!;
  const { offsetWidth: width, offsetHeight: height } = list.value!;
  const left = Math.max(
    MARGIN_PX,
    Math.min(anchor.left - MARGIN_PX, document.documentElement.clientWidth - width - MARGIN_PX),
  );
  const [below, above] = [innerHeight - anchor.bottom, anchor.top].map((room) => room - MARGIN_PX - 6) as [
    number,
    number,
  ];
  const isBelow = height <= below || below >= above;
  const shownHeight = Math.min(height, isBelow ? below : above);
  style.left = `${left + scrollX}px`;
  style.top = `${(isBelow ? anchor.bottom + 6 : anchor.top - shownHeight - 6) + scrollY}px`;
  style.maxHeight = `${shownHeight + 1}px`;
}

function items(): HTMLElement[] {
  return [...list.value!.querySelectorAll<HTMLElement>('[role=option]')];
}

async function open(): Promise<void> {
  // If the list was open, this click's pointer press has already dismissed it, and must not reopen it.
  if (isOpen.value) return;
  isOpen.value = true;
  await nextTick();
  list.value!.showPopover();
  positionList();
  const all = items();
  (all.find((item) => item.ariaSelected === 'true') ?? all[0])?.focus();
}

function choose(choice: MenuChoice): void {
  list.value!.hidePopover();
  button.value!.focus();
  if (!choice.isChosen) emit('choose', choice);
}

/** The index of the nearest entry in the column to the right (1) or left (-1) of entry `at`; `at` if there is none. */
function indexInNextColumn(all: readonly HTMLElement[], at: number, direction: 1 | -1): number {
  const boxes = all.map((item) => item.getBoundingClientRect());
  const { left, top } = boxes[Math.max(0, at)]!;
  const distance = (i: number): number => 10 * Math.abs(boxes[i]!.left - left) + Math.abs(boxes[i]!.top - top);
  return (
    least(
      [...all.keys()].filter((i) => (boxes[i]!.left - left) * direction > 1),
      distance,
    ) ?? at
  );
}

function moveFocus(event: KeyboardEvent): void {
  const all = items();
  const at = all.indexOf(document.activeElement as HTMLElement);
  const steps: Record<string, number> = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: all.length - 1 };
  let to = steps[event.key];
  if (event.key === 'ArrowRight' || event.key === 'ArrowLeft')
    to = indexInNextColumn(all, at, event.key === 'ArrowRight' ? 1 : -1);
  if (to === undefined && event.key.length === 1 && event.key !== ' ') {
    const starts = (item: HTMLElement) => item.textContent!.trim().toLowerCase().startsWith(event.key.toLowerCase());
    to = [...all.keys()].find((i) => i > at && starts(all[i]!)) ?? all.findIndex(starts);
  }
  if (to === undefined) return;
  event.preventDefault();
  all[Math.max(0, Math.min(all.length - 1, to))]?.focus();
}
</script>

<template>
  <button
    ref="button"
    v-bind="$attrs"
    type="button"
    aria-haspopup="listbox"
    :aria-expanded="isOpen"
    :title="label"
    @click="open"
  ><slot /></button>
  <span
    v-if="isOpen"
    ref="list"
    popover
    :class="{ wide: isWide, dense: isDense }"
    @toggle="isOpen = ($event as ToggleEvent).newState === 'open'"
  >
    <span role="listbox" :aria-label="label" @keydown="moveFocus">
      <span v-for="[heading, group] in groups" :key="heading" role="group" :class="{ long: group.length > MAX_IN_A_COLUMN }" :aria-label="heading || label">
        <span v-if="heading" class="heading" aria-hidden="true">{{ heading }}</span>
        <span
          v-for="choice in group"
          :key="choice.text + choice.explanation"
          role="option"
          :tabindex="choice === focused ? 0 : -1"
          :aria-selected="choice.isChosen"
          @click="choose(choice)"
          @focus="focused = pointed = choice"
          @pointermove="pointed = choice"
          @keydown.enter.prevent="choose(choice)"
          @keydown.space.prevent="choose(choice)"
        >
          {{ choice.text }}
          <small v-if="choice.explanation">{{ choice.explanation }}</small>
        </span>
      </span>
    </span>
    <span v-if="isDense" class="explained" aria-hidden="true">{{ pointed?.explanation }}</span>
  </span>
</template>

<style scoped>
[popover] {
  position: absolute;
  inset: auto;
  margin: 0;
  padding: 6px;
  width: max-content;
  max-width: min(440px, calc(100vw - 24px));
  overflow: auto;
  background: var(--card);
  color: var(--ink);
  border: 1px solid var(--line);
  border-radius: 12px;
  box-shadow: 0 2px 6px #00000014, 0 16px 40px #0000001f;
  font-size: 15px;
  line-height: 1.4;
  letter-spacing: 0;
  font-weight: 400;
  white-space: normal;
}
[role="listbox"],
[role="group"] {
  display: block;
  break-inside: avoid;
}
.heading {
  display: block;
  padding: 10px 12px 4px;
  font-size: 12px;
  font-weight: 600;
  color: var(--soft);
}
[role="option"] {
  display: block;
  padding: 7px 12px;
  border-radius: 8px;
  cursor: pointer;
}
[role="option"]:hover,
[role="option"]:focus {
  background: var(--fill);
  outline: none;
}
[aria-selected="true"] {
  font-weight: 600;
}
small {
  display: block;
  font-size: 12.5px;
  font-weight: 400;
  color: var(--soft);
}
.dense {
  scroll-padding-bottom: 60px;
}
.dense [role="option"] {
  position: relative;
}
/* Screen readers still read it. */
.dense small {
  position: absolute;
  inset: 0;
  overflow: hidden;
  clip-path: inset(50%);
}
.explained {
  display: block;
  position: sticky;
  bottom: -6px;
  min-height: 38px;
  margin: 6px -6px -6px;
  padding: 9px 18px;
  border-top: 1px solid var(--line);
  background: var(--card);
  color: var(--soft);
  font-size: 14px;
}
@media (min-width: 861px) {
  .wide {
    width: 840px;
    max-width: calc(100vw - 24px);
  }
  .wide [role="listbox"] {
    columns: 2;
    column-gap: 8px;
  }
  .wide [role="option"] {
    padding-block: 5px;
  }
  .wide.dense {
    width: 1160px;
    font-size: 14px;
  }
  .wide.dense [role="listbox"] {
    columns: 3;
  }
  .wide.dense [role="option"] {
    padding-block: 3px;
  }
  .long {
    break-after: column;
  }
}
</style>
