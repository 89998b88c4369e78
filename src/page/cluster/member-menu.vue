<!--
  The menu that opens when the user clicks a member. It offers *interventions*, such as "Kill it", which add a fault to
  the scenario at the current playback time. It can also remove the member's faults. Either edit runs the scenario again.
-->
<script setup lang="ts">
import { computed, nextTick, ref } from 'vue';
import { valueAt } from '../../run/recording/lookup.ts';
import { ROLES } from '../../run/recording/recording.ts';
import YamlError from '../editor/yaml-error.vue';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { timeText } from '../shown-run.ts';
import {
  addFault,
  faultsOn,
  INTERVENTIONS,
  type InjectedFault,
  type Intervention,
  readableTimeUs,
  removeFault,
} from '../stage/interventions.ts';

/** How long a fault can last, s; 0: until the end of the run. */
const DURATIONS_SEC = [1, 3, 10, 30, 0] as const;

const menu = ref<HTMLElement>();
const member = ref(0);
const position = ref({ left: '0px', top: '0px' });
const durationSec = ref<number>(10);

const { nowUs, nowSec } = player;
const hasErrors = computed(() => session.errors.value.length > 0);
const name = computed(() => session.run.value!.recording.members[member.value] ?? '');
const offered = computed(() => {
  const state = session.run.value!.recording.states[member.value];
  const leads = state !== undefined && ROLES[valueAt(state.role, nowUs.value)] === 'leader';
  return INTERVENTIONS.filter(({ action }) => !leads || action !== 'move-leader');
});
const activeFaults = computed(() => {
  const { settings, recording } = session.run.value!;
  return faultsOn(name.value, settings.faults, recording);
});

/** Pauses playback, and opens the menu. @param beside the bounds of the member's circle on the screen */
async function open(memberIndex: number, beside: DOMRect): Promise<void> {
  player.isPlaying.value = false;
  member.value = memberIndex;
  menu.value!.showPopover();
  await nextTick();
  const { width, height } = menu.value!.getBoundingClientRect();
  position.value = {
    left: `${Math.max(8, Math.min(beside.right + 8, innerWidth - width - 8))}px`,
    top: `${Math.max(8, Math.min(beside.top, innerHeight - height - 8))}px`,
  };
  menu.value!.querySelector('button')?.focus({ preventScroll: true });
}
defineExpose({ open });

async function inject(intervention: Intervention): Promise<void> {
  menu.value!.hidePopover();
  const { startUs, endUs } = session.run.value!.recording;
  // Round the time up, and move the player there so that the fault is visible.
  const atUs = startUs + readableTimeUs(nowUs.value - startUs, endUs - startUs);
  player.seek(atUs);
  const injection = { member: name.value, atUs: atUs - startUs, forUs: durationSec.value * 1e6 };
  await session.edit(addFault(session.text.value, intervention, injection));
}
async function undo(fault: InjectedFault): Promise<void> {
  menu.value!.hidePopover();
  await session.edit(removeFault(fault));
}
</script>

<template>
  <div ref="menu" popover class="menu" role="dialog" :aria-label="`change ${name}`" :style="position">
    <p class="when">{{ name }} at {{ timeText(nowSec) }}</p>
    <YamlError class="blocked" @show="menu!.hidePopover()">Fix it before you add or remove a fault.</YamlError>
    <button v-for="each in offered" :key="each.action" type="button" :disabled="hasErrors" @click="inject(each)">{{ each.text }}</button>
    <label>
      for
      <select v-model="durationSec">
        <option v-for="each in DURATIONS_SEC" :key="each" :value="each">{{ each === 0 ? 'the rest of the run' : `${each} s` }}</option>
      </select>
    </label>
    <template v-if="activeFaults.length > 0">
      <hr>
      <button v-for="fault in activeFaults" :key="fault.number" type="button" :disabled="hasErrors" @click="undo(fault)">
        Undo: {{ fault.text }} at {{ timeText((fault.atUs - session.run.value!.recording.startUs) / 1e6) }}
      </button>
    </template>
  </div>
</template>

<style scoped>
.menu {
  position: fixed;
  inset: auto;
  margin: 0;
  width: 236px;
  padding: 10px;
  border: 1px solid var(--line);
  border-radius: 12px;
  background: var(--card);
  color: var(--ink);
  box-shadow: 0 2px 6px #00000014, 0 16px 40px #00000029;
  font-size: 14px;
}
.when {
  color: var(--soft);
  padding: 2px 10px 6px;
}
button {
  display: block;
  width: 100%;
  text-align: left;
  background: none;
  padding: 0 10px;
}
button:hover {
  background: var(--fill);
}
label {
  display: flex;
  align-items: center;
  gap: 8px;
  padding: 8px 10px 4px;
  color: var(--soft);
}
select {
  font: inherit;
  color: var(--control);
  background: none;
  border: 0;
  border-bottom: 1.5px dotted color-mix(in srgb, var(--control) 55%, transparent);
}
hr {
  border: 0;
  border-top: 1px solid var(--line);
  margin: 8px 10px;
}
.blocked {
  padding: 0 10px 6px;
}
button:disabled {
  opacity: 0.45;
  pointer-events: none;
}
</style>
