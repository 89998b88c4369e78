<!--
  The modal dialog for a "why?" explanation. It opens when it is mounted, and emits `close` when the parent should remove
  it. "Watch it" plays the run from `atUs`, if that is given.
-->
<script setup lang="ts">
import { onMounted, useId, useTemplateRef } from 'vue';
import { unbroken } from '../../words/number.ts';
import { showCluster } from '../cluster/view.ts';
import { player } from '../player.ts';

const { atUs } = defineProps<{ title: string; reason: string; atUs: number | undefined }>();
const emit = defineEmits<{ close: [] }>();

const dialog = useTemplateRef('dialog');
const titleId = useId();
onMounted(() => dialog.value!.showModal());

function watchIt(): void {
  player.seek(atUs!);
  emit('close');
  player.isPlaying.value = true;
  void showCluster();
}
</script>

<template>
  <dialog ref="dialog" class="card" :aria-labelledby="titleId" @close="emit('close')" @click.self="emit('close')">
    <div class="inside">
      <strong :id="titleId">{{ unbroken(title) }}</strong>
      <p>{{ unbroken(reason) }}</p>
      <slot />
      <footer>
        <button type="button" @click="emit('close')">Close</button>
        <slot name="actions" />
        <button v-if="atUs !== undefined" type="button" class="main" @click="watchIt">Watch it</button>
      </footer>
    </div>
  </dialog>
</template>

<style scoped>
dialog {
  width: min(720px, calc(100vw - 24px));
  max-height: calc(100vh - 24px);
  margin: auto;
  padding: 0;
  color: var(--ink);
}
dialog::backdrop {
  background: #0006;
}
.inside {
  padding: 24px 28px 20px;
}
strong {
  display: block;
  font-size: 26px;
  font-weight: 600;
  letter-spacing: -0.02em;
  line-height: 1.2;
  text-wrap: balance;
}
p {
  margin: 8px 0 18px;
  color: var(--soft);
  font-size: 16px;
  text-wrap: pretty;
}
footer {
  display: flex;
  justify-content: flex-end;
  gap: 10px;
  margin-top: 18px;
}
@media (max-width: 560px) {
  .inside {
    padding: 18px;
  }
  strong {
    font-size: 22px;
  }
}
</style>
