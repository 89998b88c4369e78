import { computed, ref, watch } from 'vue';
import { asksForStory, hashOf, isPlayground, type Place, place, storyHashOf } from '../navigation/place.js';
import { content } from '../report/content.js';
import { showsReport } from '../report/opened.js';

/** A report has addresses of its own, so a story of one of its runs has none. */
const isToldInReport = ref(false);

/** Runs and lessons can be shown as stories. */
export const canBeStory = computed((): boolean =>
  content === undefined ? isPlayground(place.value) || place.value.kind === 'lesson' : !showsReport.value,
);

/** Whether a story fills the window. */
export const showsStory = computed((): boolean => canBeStory.value && (asksForStory.value || isToldInReport.value));

/** Whether the browser has given the page the whole screen. */
export const fillsScreen = ref(false);

/** Browsers allow this only after a click or a key, and some never. The story then fills the window. */
export function fillScreen(): void {
  if (document.fullscreenEnabled) document.documentElement.requestFullscreen().catch(() => undefined);
}

export function beginStory(told: Place = place.value): void {
  fillScreen();
  if (content === undefined) location.hash = storyHashOf(told);
  else isToldInReport.value = true;
}

/** Shows the same run or lesson on its ordinary page. */
export function endStory(): void {
  if (content === undefined) location.hash = hashOf(place.value);
  else isToldInReport.value = false;
}

// In full screen the browser keeps the Escape key to itself, and this is all that the page hears of it.
document.addEventListener('fullscreenchange', () => {
  fillsScreen.value = document.fullscreenElement !== null;
  if (!fillsScreen.value && showsStory.value) endStory();
});

watch(showsStory, (shows) => {
  if (!shows && document.fullscreenElement !== null) void document.exitFullscreen();
});
