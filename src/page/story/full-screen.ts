/*
 * Starts and ends a *story*: a full-screen slide show of a run or a lesson. In the playground, the URL says whether a
 * story is shown (`place` is the current route). In an HTML report, where `content` is defined, a flag does.
 */
import { computed, ref, watch } from 'vue';
import { asksForStory, hashOf, isPlayground, type Place, place, storyHashOf } from '../navigation/place.ts';
import { content } from '../report/content.ts';
import { showsReport } from '../report/opened.ts';

/** A report uses the URL fragment to select its runs, so its story is not part of the URL. */
const showsStoryInReport = ref(false);

/** Runs and lessons can be shown as stories. */
export const canBeStory = computed((): boolean =>
  content === undefined ? isPlayground(place.value) || place.value.kind === 'lesson' : !showsReport.value,
);

/** Whether a story fills the window. */
export const showsStory = computed((): boolean => canBeStory.value && (asksForStory.value || showsStoryInReport.value));

/** Whether the browser has given the page the whole screen. */
export const fillsScreen = ref(false);

/**
 * Requests full screen. Browsers allow that only after a click or a key, and some never; the story then just fills the
 * window.
 */
export function fillScreen(): void {
  if (document.fullscreenEnabled) document.documentElement.requestFullscreen().catch(() => undefined);
}

export function beginStory(target: Place = place.value): void {
  fillScreen();
  if (content === undefined) location.hash = storyHashOf(target);
  else showsStoryInReport.value = true;
}

/** Shows the same run or lesson on its ordinary page. */
export function endStory(): void {
  if (content === undefined) location.hash = hashOf(place.value);
  else showsStoryInReport.value = false;
}

// In full screen, the browser consumes the Escape key, so leaving full screen is what ends the story.
document.addEventListener('fullscreenchange', () => {
  fillsScreen.value = document.fullscreenElement !== null;
  if (!fillsScreen.value && showsStory.value) endStory();
});

watch(showsStory, (shows) => {
  if (!shows && document.fullscreenElement !== null) void document.exitFullscreen();
});
