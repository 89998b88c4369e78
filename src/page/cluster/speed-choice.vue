<!-- Shows the current playback speed, and lets the user choose a fixed speed or the automatic one. -->
<script setup lang="ts">
import { computed } from 'vue';
import { player } from '../player.ts';
import { SPEEDS, speedText } from '../stage/pace.ts';

const AUTOMATIC = 'automatic';
const { speed, isSpeedAutomatic } = player;
const chosen = computed({
  get: () => (isSpeedAutomatic.value ? AUTOMATIC : String(speed.value)),
  set: (value) => {
    if (value === AUTOMATIC) player.setAutomaticSpeed();
    else speed.value = Number(value);
  },
});
</script>

<template>
  <label class="speed screen-only">
    <span>{{ speedText(speed) }}</span>
    <select v-model="chosen" aria-label="speed">
      <option :value="AUTOMATIC">slower around elections</option>
      <option v-for="each in SPEEDS" :key="each" :value="String(each)">{{ speedText(each) }}</option>
    </select>
  </label>
</template>

<style scoped>
.speed {
  position: relative;
  font-weight: 400;
  color: var(--control);
}
span {
  border-bottom: 1.5px dotted color-mix(in srgb, var(--control) 55%, transparent);
}
/* An invisible select covers the label, which shows the current speed even in automatic mode. */
select {
  position: absolute;
  inset: -6px 0;
  width: 100%;
  opacity: 0;
  cursor: pointer;
  font: inherit;
}
.speed:focus-within span {
  outline: 2px solid var(--control);
  outline-offset: 3px;
  border-radius: 2px;
}
</style>
