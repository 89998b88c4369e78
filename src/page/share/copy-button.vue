<!-- A button that copies text to the clipboard, and briefly shows whether that worked. -->
<script setup lang="ts">
import { ref } from 'vue';

const { text, what } = defineProps<{
  /** Gives the text when it is needed. */
  text: () => string | Promise<string>;
  /** Names what is copied, such as `the link`, in the confirmation for screen readers. */
  what: string;
}>();

const state = ref<'idle' | 'copied' | 'refused'>('idle');
let timer: ReturnType<typeof setTimeout> | undefined;

/** Pages from a plain http address in a local network have no `navigator.clipboard`. */
async function write(words: string): Promise<void> {
  if (navigator.clipboard !== undefined) return navigator.clipboard.writeText(words);
  const put = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', words);
    event.preventDefault();
  };
  document.addEventListener('copy', put);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', put);
  if (!isCopied) throw new Error('the browser refuses to copy');
}

async function copy(): Promise<void> {
  clearTimeout(timer);
  try {
    await write(await text());
    state.value = 'copied';
  } catch {
    state.value = 'refused';
  }
  timer = setTimeout(() => {
    state.value = 'idle';
  }, 2500);
}
</script>

<template>
  <button type="button" :class="state" @click="copy">
    <span><slot /></span>
    <span class="answer" role="status">
      <template v-if="state === 'copied'">Copied<span class="unseen">{{ ` ${what}` }}</span></template>
      <template v-else-if="state === 'refused'">Not allowed here</template>
    </span>
  </button>
</template>

<style scoped>
/* The confirmation takes the place of the label, so that the button keeps its size. */
button {
  display: inline-grid;
  place-items: center;
}
button > span {
  grid-area: 1 / 1;
  white-space: nowrap;
}
.copied > span:not(.answer),
.refused > span:not(.answer) {
  opacity: 0;
}
.unseen {
  position: absolute;
  clip-path: inset(50%);
}
</style>
