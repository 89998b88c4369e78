<!-- One control (*knob*) of a puzzle: checkboxes if it selects members, otherwise radio buttons. -->
<script setup lang="ts">
import type { Knob } from './puzzle.ts';

defineProps<{ knob: Knob; chosen: readonly string[] }>();
defineEmits<{ pick: [value: string] }>();
</script>

<template>
  <div class="knob" role="group" :aria-label="knob.label">
    <span>{{ knob.label }}</span>
    <div>
      <label v-for="(text, value) in knob.options" :key="value">
        <input
          :type="knob.picksMembers ? 'checkbox' : 'radio'"
          :name="knob.name"
          :checked="chosen.includes(value)"
          @change="$emit('pick', value)"
        >
        {{ text }}
      </label>
    </div>
  </div>
</template>

<style scoped>
.knob {
  display: grid;
  grid-column: 1 / -1;
  grid-template-columns: subgrid;
  line-height: 36px;
}
.knob > span {
  color: var(--soft);
}
.knob > div {
  display: flex;
  flex-wrap: wrap;
  gap: 6px;
}
label {
  position: relative;
  min-width: 42px;
  padding: 0 12px;
  border-radius: 9px;
  background: var(--card);
  box-shadow: inset 0 0 0 1px var(--line);
  color: var(--control);
  font-weight: 500;
  text-align: center;
}
input {
  position: absolute;
  inset: 0;
  width: 100%;
  height: 100%;
  border-radius: inherit;
  appearance: none;
  cursor: pointer;
}
label:has(:checked) {
  background: var(--control);
  box-shadow: none;
  color: var(--card);
}
</style>
