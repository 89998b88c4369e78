<!--
  The Share panel: exports the current run or sweep as a link, an HTML report, an image, YAML, a command or an iframe.
  A URL's *reach* says who can open it. If links would work only on this computer, the panel recommends the report, and
  lets the user enter the URL of a hosted copy of the page (`webCopy`). `plan` is defined while a valid sweep is open.
-->
<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue';
import { saveCharts } from '../charts/save-charts.ts';
import { animationOf } from '../cluster/animation.ts';
import { clusterView } from '../cluster/view.ts';
import YamlError from '../editor/yaml-error.vue';
import { packShown } from '../navigation/open-place.ts';
import { panel } from '../navigation/panel.ts';
import { hashOf, isPlayground, place } from '../navigation/place.ts';
import { content } from '../report/content.ts';
import { session } from '../session.ts';
import { isSweeping, plan } from '../sweep/shown-sweep.ts';
import CommandLine from './command-line.vue';
import CopyButton from './copy-button.vue';
import EmbedForm from './embed-form.vue';
import { MAX_QUESTION } from './link.ts';
import { linkReach, ownReach, pageAddress, webCopy } from './page-address.ts';
import { type PictureFormat, pictureOf } from './picture.ts';
import { askedQuestion, isAnswerHidden, isExercise, ownQuestion } from './question.ts';
import { isPrivate, webAddress } from './reach.ts';
import { fileNameOf, saveFile, saveReport } from './save.ts';

const { run, hasResult, replication } = session;
const box = useTemplateRef('box');
const file = computed(() => `${fileNameOf(session.valid.value?.settings.name ?? '')}.yaml`);
const replicationFlag = computed(() => (replication.value === 0 ? '' : ` --replication ${replication.value}`));
const command = computed(() =>
  plan.value
    ? `etcdsim sweep ${file.value} ${plan.value.options}`
    : `etcdsim run ${file.value}${replicationFlag.value}`,
);
const text = (): string => session.text.value;

async function link(): Promise<string> {
  const packed = await packShown();
  return `${pageAddress.value}${packed === undefined ? '' : hashOf({ kind: 'run', packed })}`;
}

/** A page that is itself a report (`content` is defined) is shared as a file, and offers no links. */
const hasLinks = content === undefined;
const linksWorkElsewhere = computed(() => hasLinks && !isPrivate(linkReach.value));
const isMistyped = computed(() => webCopy.value.trim() !== '' && webAddress(webCopy.value) === undefined);
const showsEmbedForm = ref(false);

/** How long the animation of the cluster lasts, s. */
const ANIMATION_SEC = 6;
/** The image that is being rendered, identified by the suffix of its file name, and its progress from 0 to 1. */
const drawing = ref<{ readonly suffix: string; readonly share: number }>();
const drawError = ref('');

async function saveDrawn(
  suffix: string,
  draw: (progress: (share: number) => void) => Promise<Blob | undefined>,
): Promise<void> {
  if (drawing.value !== undefined) return;
  const name = `${fileNameOf(run.value!.settings.name)}${suffix}`;
  drawError.value = '';
  drawing.value = { suffix, share: 0 };
  try {
    const picture = await draw((share) => {
      drawing.value = { suffix, share };
    });
    if (picture === undefined)
      drawError.value = 'The scenario was changed while the picture was drawn. Please try again.';
    else saveFile(name, picture);
  } catch (error) {
    drawError.value = `The picture could not be drawn: ${error instanceof Error ? error.message : String(error)}`;
  } finally {
    drawing.value = undefined;
  }
}

const savePicture = (format: PictureFormat) =>
  saveDrawn(`-answer.${format}`, (progress) => pictureOf(format, progress));
const saveAnimation = () => saveDrawn('.gif', (progress) => animationOf(ANIMATION_SEC, progress));

function labelOf(suffix: string, idle: string): string {
  return drawing.value?.suffix === suffix ? `Drawing: ${Math.round(100 * drawing.value.share)} %` : idle;
}

let opener: Element | null = null;

function close(): void {
  panel.value = undefined;
  if (opener instanceof HTMLElement) opener.focus();
}

watch(panel, async (now) => {
  if (now !== 'share') return;
  opener = document.activeElement;
  await nextTick();
  box.value?.querySelector<HTMLElement>('.main')?.focus();
});
watch(place, (now) => {
  if (panel.value === 'share' && !isPlayground(now)) panel.value = undefined;
});
</script>

<template>
  <section
    v-if="panel === 'share' && run"
    ref="box"
    class="card share"
    aria-labelledby="share-title"
    @keydown.esc="close"
  >
    <h2><span id="share-title">Share this {{ plan ? 'sweep' : 'run' }}</span> <button type="button" class="plain" @click="close">Close</button></h2>
    <YamlError>
      Links, reports and images show the last valid scenario. The scenario file has the text as you typed it.
    </YamlError>
    <p v-if="isSweeping && !plan" class="trouble">The sweep has an error, so only the single run is shared.</p>
    <div class="field">
      <label for="share-question">Your own question (optional)</label>
      <input id="share-question" v-model="ownQuestion" type="text" :maxlength="MAX_QUESTION" :placeholder="askedQuestion" autocomplete="off">
      <label v-if="ownQuestion.trim() !== ''" class="check">
        <input v-model="isExercise" type="checkbox"> Hide the answer until the reader asks for it
      </label>
    </div>
    <CopyButton v-if="linksWorkElsewhere" class="main" :text="link" what="the link">Copy a link to this {{ plan ? 'sweep' : 'run and moment' }}</CopyButton>
    <button v-else type="button" class="main" @click="saveReport(run)">Save as an interactive report</button>
    <p v-if="hasLinks && linkReach === 'network'">The link works only in this network, and as long as the playground is served.</p>
    <div v-if="hasLinks && isPrivate(ownReach)" class="field reach">
      <p v-if="!linksWorkElsewhere">
        The playground {{ ownReach === 'disk' ? 'was opened from a disk' : 'is served to this computer only' }}, so a link
        would work only here. Send the report instead: it opens in any browser.
      </p>
      <details :open="webCopy !== ''">
        <summary>{{ linksWorkElsewhere ? 'Links lead to another copy of the playground' : 'How to get links that work elsewhere' }}</summary>
        <div class="field">
          <p v-if="!linksWorkElsewhere">
            For your own network: <code class="own-line">etcdsim playground --serve --host 0.0.0.0</code> For
            everybody: put this one file on any web server.
          </p>
          <label for="share-address">Its URL there</label>
          <input id="share-address" v-model.lazy="webCopy" type="url" placeholder="https://example.org/etcdsim/" :aria-invalid="isMistyped">
          <p v-if="isMistyped" class="trouble" role="alert">Expected a URL that begins with https:// or http://.</p>
        </div>
      </details>
    </div>
    <dl>
      <template v-if="linksWorkElsewhere">
        <dt>Report</dt>
        <dd><button type="button" @click="saveReport(run)">Save as an interactive report</button></dd>
      </template>
      <template v-else-if="hasLinks">
        <dt>Link</dt>
        <dd><CopyButton :text="link" what="the link">Copy a link for this computer</CopyButton></dd>
      </template>
      <template v-if="!isAnswerHidden && !isSweeping && hasResult">
        <dt>Answer</dt>
        <dd>
          <button type="button" @click="savePicture('png')">As a PNG</button>
          <button type="button" @click="savePicture('gif')">{{ labelOf('-answer.gif', 'As an animated GIF') }}</button>
        </dd>
        <dt>Charts</dt>
        <dd>
          <button type="button" @click="saveCharts('svg')">SVG</button>
          <button type="button" @click="saveCharts('png')">PNG</button>
        </dd>
        <template v-if="clusterView === 'cluster'">
          <dt>Cluster</dt>
          <dd>
            <button type="button" @click="saveAnimation">{{ labelOf('.gif', `The next ${ANIMATION_SEC} seconds as a GIF`) }}</button>
          </dd>
        </template>
      </template>
      <dt>Scenario</dt>
      <dd>
        <button type="button" @click="saveFile(file, text(), 'application/yaml')">Save {{ file }}</button>
        <CopyButton :text="text" what="the scenario">Copy</CopyButton>
      </dd>
    </dl>
    <p v-if="drawError" class="trouble" role="alert">{{ drawError }}</p>
    <div>
      <p>With that file, the command line gives the same results:</p>
      <div class="command">
        <CommandLine :command="command" />
        <CopyButton :text="() => command" what="the command">Copy</CopyButton>
      </div>
    </div>
    <details v-if="hasLinks && !isSweeping && hasResult" class="embedding" :open="showsEmbedForm" @toggle="showsEmbedForm = ($event.target as HTMLDetailsElement).open">
      <summary>Embed in a wiki or in slides</summary>
      <div v-if="showsEmbedForm" class="field">
        <p v-if="!linksWorkElsewhere">Like a link, this code works only on this computer.</p>
        <EmbedForm />
      </div>
    </details>
  </section>
</template>

<style scoped>
.share {
  position: absolute;
  z-index: 10;
  inset-inline-end: 40px;
  width: min(450px, calc(100vw - 36px));
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 12px;
  padding-top: 10px;
  font-size: 14px;
  box-shadow: 0 2px 6px #00000014, 0 16px 40px #0000001f;
}
h2 {
  align-items: center;
  margin-bottom: -6px;
}
.main {
  min-height: 36px;
}
.field {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 4px;
}
input:not([type="checkbox"]) {
  min-height: 34px;
  padding: 0 10px;
  font: inherit;
  color: var(--ink);
  background: var(--card);
  border: 1px solid var(--soft);
  border-radius: 8px;
}
input::placeholder {
  color: var(--soft);
}
.check {
  display: flex;
  gap: 8px;
  align-items: center;
  min-height: 28px;
  color: var(--ink);
}
.reach {
  padding: 10px 14px;
  border-radius: 10px;
  background: color-mix(in srgb, var(--fill) 60%, var(--card));
}
.reach p,
.reach label {
  color: var(--ink);
}
summary {
  color: var(--control);
  line-height: 26px;
  cursor: pointer;
}
.embedding {
  padding-top: 10px;
  border-top: 1px solid var(--line);
}
details > .field {
  gap: 8px;
  margin-top: 6px;
}
dl {
  display: grid;
  grid-template-columns: 72px minmax(0, 1fr);
  gap: 8px 16px;
  align-items: baseline;
}
dt,
label,
p {
  color: var(--soft);
}
.share .trouble {
  color: var(--trouble);
}
dd {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  overflow-wrap: anywhere;
}
.command {
  display: flex;
  gap: 8px;
  align-items: center;
  justify-content: space-between;
}
.own-line {
  display: block;
  margin-bottom: 6px;
  font-size: 12px;
}
code {
  font-size: 13px;
  overflow-wrap: anywhere;
}
@media (max-width: 860px) {
  .share {
    inset-inline-end: 18px;
  }
}
</style>
