/* The state of the cluster's card: which of its two views is shown, and which request's messages are highlighted. */
import { computed, nextTick, ref, watch } from 'vue';
import { player } from '../player.ts';
import { session } from '../session.ts';
import { followRequest } from '../stage/followed-request.ts';

/** What the card of the cluster shows: the members with what moves between them, or the messages over time. */
export const clusterView = ref<'cluster' | 'messages'>('cluster');

/** The highlighted request, as a row of `Recording.requests`. */
const row = ref<number>();
/** The request whose messages stand out; undefined: none. */
export const followed = computed(() => {
  const recording = session.run.value?.recording;
  return recording === undefined || row.value === undefined ? undefined : followRequest(recording, row.value);
});

/** Brings the cluster into view, unless it is there already. */
export async function showCluster(): Promise<void> {
  await nextTick();
  const card = document.querySelector<HTMLElement>('#cluster');
  if (card === null) return;
  // The time bar sticks to the top of the window, and its height depends on its marks.
  const barPx = document.querySelector('.time.card')?.clientHeight ?? 0;
  card.style.scrollMargin = `${barPx + 16}px 0 12px`;
  card.scrollIntoView({ block: card.clientHeight + barPx > innerHeight ? 'start' : 'nearest' });
}

/** Shows all messages that a request caused, with the cursor in their middle. */
export function followMessages(request: number): void {
  row.value = request;
  clusterView.value = 'messages';
  player.isPlaying.value = false;
  const { fromUs, toUs } = followed.value!;
  player.seek((fromUs + toUs) / 2);
  void showCluster();
}

export function stopFollowing(): void {
  row.value = undefined;
}

// Rows belong to one run.
watch(session.run, stopFollowing);
