<!--
  A lesson's quiz: one button per option while the question (`guess`) is open, and the correct answer (`solution`) in the
  next step. It scales with the surrounding font size.
-->
<script setup lang="ts">
import { type Guess, keysOf } from './lesson.ts';
import type { Solution } from './walk.ts';

defineProps<{ guess: Guess | undefined; solution: Solution | undefined }>();
defineEmits<{ choose: [key: number] }>();
</script>

<template>
  <div v-if="guess" class="line" role="group" aria-label="your guess">
    <button v-for="(key, i) in keysOf(guess)" :key="guess.options[i]" type="button" :aria-keyshortcuts="String(key)" @click="$emit('choose', key)">
      <kbd aria-hidden="true">{{ key }}</kbd>{{ guess.options[i] }}
    </button>
  </div>
  <p v-else class="line" role="status">
    <template v-if="solution">
      <b v-if="solution.guessed === solution.answer" class="right">
        <svg viewBox="0 0 12 12" aria-hidden="true"><path d="M1.5 6.5l3 3 6-7" /></svg>
        You are right: {{ solution.answer }}
      </b>
      <template v-else>
        <b>The answer: {{ solution.answer }}</b>
        <span v-if="solution.guessed">You guessed: {{ solution.guessed }}</span>
      </template>
    </template>
  </p>
</template>

<style scoped>
.line {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: inherit;
  gap: 0.4em 0.7em;
  min-height: 2.2em;
}
button,
b {
  display: inline-flex;
  align-items: center;
  gap: 0.55em;
  min-height: 2.2em;
  padding: 0 0.9em;
  border-radius: 0.6em;
  font-weight: 600;
}
button {
  padding-inline-start: 0.55em;
  background: var(--card);
  color: var(--control);
  box-shadow: inset 0 0 0 0.08em currentColor;
}
button:hover {
  background: color-mix(in srgb, var(--control) 9%, var(--card));
}
kbd {
  width: 1.7em;
  border-radius: 0.35em;
  background: var(--fill);
  color: var(--ink);
  font: inherit;
  font-size: 0.75em;
  line-height: 1.7;
}
b {
  background: var(--fill);
}
.right {
  background: color-mix(in srgb, var(--right) 11%, var(--card));
  color: var(--right);
}
svg {
  width: 0.8em;
  fill: none;
  stroke: currentColor;
  stroke-width: 2;
  stroke-linecap: round;
  stroke-linejoin: round;
}
span {
  color: var(--soft);
}
</style>
