<!--
  The form that generates the iframe code for embedding the current run in another site. The user chooses what it shows (a
  chart or the cluster), which number of the scenario readers can drag, and the theme.
-->
<script setup lang="ts">
import { computed, ref, watchEffect } from 'vue';
import type { Control } from '../../explain/sentence/control.ts';
import { sentenceOf } from '../../explain/sentence/sentence.ts';
import { charts } from '../charts/charts.ts';
import { addressOf, CLUSTER, type Embed, embedCode } from '../embed/embed.ts';
import { hashOf } from '../navigation/place.ts';
import { player } from '../player.ts';
import { session } from '../session.ts';
import CopyButton from './copy-button.vue';
import { packRun } from './link.ts';
import { pageAddress } from './page-address.ts';
import { askedQuestion, shownRun } from './question.ts';

const HEIGHTS_PX = { cluster: 580, chart: 460 } as const;

const relevant = computed(() => charts.filter((chart) => chart.relevance(session.run.value!) !== 'none'));
const numbers = computed(() => {
  const { settings, data } = session.valid.value!;
  const parts = sentenceOf(settings, { data });
  return parts.filter((part): part is Control => typeof part !== 'string' && part.input.kind === 'number');
});

const shows = ref(relevant.value[0]?.name ?? CLUSTER);
const drag = ref((numbers.value.find(({ id }) => id === 'distance') ?? numbers.value[0])?.id ?? '');
const theme = ref<Embed['theme']>();
/** The current run, encoded for a URL. */
const source = ref('');

watchEffect(async (onCleanup) => {
  // While the run plays, the code would change with every frame.
  if (player.isPlaying.value && source.value !== '') return;
  let isStale = false;
  onCleanup(() => {
    isStale = true;
  });
  const packed = await packRun({ ...shownRun()!, sweep: undefined });
  if (!isStale) source.value = packed;
});

const url = computed(() => {
  const isDraggable = numbers.value.some(({ id }) => id === drag.value);
  const embed = {
    shows: shows.value,
    source: source.value,
    drag: isDraggable ? drag.value : undefined,
    theme: theme.value,
  };
  return `${pageAddress.value}${hashOf({ kind: 'embed', address: addressOf(embed) })}`;
});
const code = computed(() =>
  embedCode(url.value, {
    title: askedQuestion.value || 'A simulated etcd cluster',
    heightPx: HEIGHTS_PX[shows.value === CLUSTER ? 'cluster' : 'chart'],
  }),
);
</script>

<template>
  <div class="embed-form">
    <label for="embed-shows">Show</label>
    <select id="embed-shows" v-model="shows">
      <option :value="CLUSTER">The cluster</option>
      <option v-for="{ name, title } in relevant" :key="name" :value="name">Chart: {{ title(session.run.value!) }}</option>
    </select>
    <label for="embed-drag">Adjustable</label>
    <select id="embed-drag" v-model="drag">
      <option value="">Nothing</option>
      <option v-for="{ id, text, label } in numbers" :key="id" :value="id">{{ text }}: {{ label }}</option>
    </select>
    <label for="embed-theme">Theme</label>
    <select id="embed-theme" v-model="theme">
      <option :value="undefined">System default</option>
      <option value="light">Light</option>
      <option value="dark">Dark</option>
    </select>
    <textarea aria-label="the code to embed" readonly rows="3" :value="code" @focus="($event.target as HTMLTextAreaElement).select()" />
    <p>
      <CopyButton :text="() => code" what="the code">Copy the code</CopyButton>
      <CopyButton :text="() => url" what="the URL">Copy the URL</CopyButton>
      <a :href="url" target="_blank" rel="noopener">Preview</a>
    </p>
  </div>
</template>

<style scoped>
.embed-form {
  display: grid;
  grid-template-columns: 72px minmax(0, 1fr);
  gap: 8px 16px;
  align-items: center;
}
label {
  color: var(--soft);
}
select,
textarea {
  min-height: 32px;
  padding: 4px 8px;
  font: inherit;
  color: var(--ink);
  background: var(--card);
  border: 1px solid var(--soft);
  border-radius: 8px;
  text-overflow: ellipsis;
}
textarea,
p {
  grid-column: 1 / -1;
}
textarea {
  font: 12px / 1.4 ui-monospace, monospace;
  word-break: break-all;
  resize: none;
}
p {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  align-items: center;
}
a {
  margin-left: auto;
  color: var(--control);
}
</style>
