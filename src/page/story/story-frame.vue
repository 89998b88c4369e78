<!--
  The layout and keyboard handling of a *story*, a full-screen slide show: the cluster (or the `picture` slot), one
  sentence, the default slot below it, and the navigation buttons.
-->
<script setup lang="ts">
import { onBeforeUnmount, onMounted, ref, useTemplateRef } from 'vue';
import MemberMenu from '../cluster/member-menu.vue';
import StagePicture from '../cluster/stage-picture.vue';
import LessonText from '../lessons/lesson-text.vue';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { timeText } from '../shown-run.ts';
import type { StageLook } from '../stage/layout.ts';
import { speedText } from '../stage/pace.ts';
import { endStory, fillScreen, fillsScreen } from './full-screen.ts';

defineProps<{
  title: string;
  text: string;
  /** The step that is shown, from 1, and how many there are; 0 if that is not known yet. */
  reached: number;
  count: number;
  /** The label of the "next" button; undefined on the last slide. */
  onward: string | undefined;
  goesBack: boolean;
  /** What to hide or highlight in the cluster's drawing. */
  look?: StageLook;
}>();
const emit = defineEmits<{ next: []; back: []; digit: [digit: number] }>();

const { nowSec, isPlaying, speed } = player;
const frame = useTemplateRef('frame');
const menu = useTemplateRef('menu');
const isBlank = ref(false);
const canFillScreen = document.fullscreenEnabled;

/** Presenters' clickers send Page Up and Page Down or arrows, F5 to begin, and a full stop or B for an empty screen. */
function actionOf(key: string): (() => void) | undefined {
  if (/^[1-9]$/.test(key)) return () => emit('digit', Number(key));
  switch (key.length === 1 ? key.toLowerCase() : key) {
    case 'ArrowRight':
    case 'ArrowDown':
    case 'PageDown':
    case 'Enter':
    case ' ':
      return () => emit('next');
    case 'ArrowLeft':
    case 'ArrowUp':
    case 'PageUp':
    case 'Backspace':
      return () => emit('back');
    case 'p':
      return () => player.toggle();
    case 'f':
    case 'F5':
      return fillScreen;
    case 'b':
    case '.':
      return () => (isBlank.value = true);
    case 'Escape':
      return endStory;
    default:
      return undefined;
  }
}

function onKey(event: KeyboardEvent): void {
  const { key, ctrlKey, metaKey, altKey } = event;
  const target = event.target as Element;
  if (ctrlKey || metaKey || altKey || document.querySelector(':popover-open') !== null) return;
  const action = actionOf(key);
  if (action === undefined || ((key === 'Enter' || key === ' ') && target.closest('button, a') !== null)) return;
  event.preventDefault();
  if (isBlank.value) isBlank.value = false;
  else action();
}

/** After a click, the space bar should go on, and not press the same button again. */
function dropFocus({ detail, target }: MouseEvent): void {
  if (detail > 0 && (target as Element).closest('button') !== null) frame.value!.focus();
}

onMounted(() => {
  addEventListener('keydown', onKey);
  frame.value!.focus();
});
onBeforeUnmount(() => removeEventListener('keydown', onKey));
</script>

<template>
  <section ref="frame" class="story" tabindex="-1" aria-label="story" @click="dropFocus">
    <div class="progress" :style="{ scale: `${count === 0 ? 0 : reached / count} 1` }" />
    <div class="top">
      <h1>{{ title }}</h1>
      <p class="clock">
        <span v-if="isPlaying && speed < 1">{{ speedText(speed) }}</span>
        <b>{{ timeText(nowSec) }}</b>
      </p>
    </div>
    <div class="picture">
      <slot name="picture">
        <StagePicture v-if="session.run.value" fills :look="look" @pick="(member, beside) => menu?.open(member, beside)" />
      </slot>
    </div>
    <div class="words">
      <p class="sentence" aria-live="polite"><span :key="text"><LessonText :text="text" /></span></p>
      <div class="below"><slot /></div>
    </div>
    <nav aria-label="steps of the story">
      <span>
        <button type="button" @click="endStory">Leave <kbd>Esc</kbd></button>
        <button v-if="canFillScreen && !fillsScreen" type="button" class="wide" @click="fillScreen">Full screen <kbd>F</kbd></button>
        <button type="button" class="wide" @click="player.toggle()">{{ isPlaying ? 'Pause' : 'Play' }} <kbd>P</kbd></button>
      </span>
      <span>
        <small v-if="count > 0">{{ reached }} of {{ count }}</small>
        <button type="button" :disabled="!goesBack" @click="emit('back')"><kbd aria-hidden="true">←</kbd> Back</button>
        <button type="button" class="main" :disabled="onward === undefined" @click="emit('next')">
          {{ onward ?? 'The end' }} <kbd aria-hidden="true">→</kbd>
        </button>
      </span>
    </nav>
    <MemberMenu v-if="session.run.value && session.text.value !== ''" ref="menu" />
    <div v-if="isBlank" class="blank" @click="isBlank = false" />
  </section>
</template>

<style scoped>
/* All sizes are relative to the sentence's font, which leaves room for 160 letters in three lines. */
.story {
  position: fixed;
  inset: 0 0 var(--notice-height);
  z-index: 15;
  display: grid;
  grid-template: auto minmax(0, 1fr) auto auto / minmax(0, 1fr);
  padding: 0.55em 0.9em 0.35em;
  background: var(--card);
  font-size: max(17px, min(3.15vw, 4.35vh));
  outline: none;
  /* Projectors wash out what is pale. */
  --soft: light-dark(#4d5661, #b4bcc6);
  --line: light-dark(#cfd3d9, #3a424d);
}
.progress {
  position: absolute;
  inset: 0 0 auto;
  height: max(3px, 0.12em);
  background: var(--control);
  transform-origin: 0 0;
}
.top,
nav {
  display: flex;
  justify-content: space-between;
  gap: 1em;
  color: var(--soft);
}
.top {
  font-size: max(14px, 0.58em);
}
h1 {
  font: inherit;
  font-weight: 600;
}
.clock {
  white-space: nowrap;
}
.clock b {
  margin-inline-start: 0.8em;
  color: var(--ink);
  font-weight: 600;
}
.picture {
  margin: 0.25em 0 0.6em;
}
/* As high as the longest text, so that the picture never moves. */
.words {
  display: flex;
  flex-direction: column;
  justify-content: center;
  gap: 0.3em;
  height: 5.7em;
  max-width: 36em;
  margin: 0 auto;
  text-align: center;
}
.sentence {
  line-height: 1.27;
  letter-spacing: -0.015em;
  font-feature-settings: normal;
  text-wrap: balance;
}
.below {
  justify-content: center;
  font-size: max(14px, 0.72em);
}
nav {
  align-items: center;
  font-size: max(14px, 0.42em);
}
nav span {
  display: flex;
  align-items: center;
  gap: 0.4em;
}
small {
  margin-inline-end: 0.5em;
  font: inherit;
  white-space: nowrap;
}
nav button {
  min-height: 2.4em;
  padding: 0 0.8em;
  white-space: nowrap;
}
nav button:not(.main) {
  background: none;
  color: var(--soft);
}
nav button:not(.main):hover {
  background: var(--fill);
}
nav button:disabled {
  opacity: 0.4;
  cursor: default;
}
kbd {
  padding: 0 0.35em;
  border: 1px solid var(--line);
  border-radius: 0.3em;
  font-family: system-ui, sans-serif;
  font-size: 0.85em;
}
.main kbd {
  border-color: transparent;
}
.blank {
  position: absolute;
  inset: 0;
  background: #000;
}
@media (prefers-reduced-motion: no-preference) {
  .progress {
    transition: scale 0.3s;
  }
  .sentence span {
    animation: appear 0.3s;
  }
}
@keyframes appear {
  from {
    opacity: 0;
  }
}
@media (max-width: 640px) {
  .story {
    font-size: 20px;
    padding-inline: 14px;
  }
  .words {
    height: 10.5em;
  }
  .wide,
  kbd,
  small,
  .clock span {
    display: none;
  }
}
</style>
