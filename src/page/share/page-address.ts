/*
 * The base URL of shared links. It is this page's own URL, unless that works only on this computer and the user has
 * entered the URL of a hosted copy. A URL's *reach* says who can open it: this computer, its network, or the web.
 */
import { computed, ref, watch } from 'vue';
import { isPrivate, type Reach, reachOf, webAddress } from './reach.ts';

const STORAGE_KEY = 'etcdsim-web-copy';

/** The URL of a hosted copy of the page, as the user typed it. It is kept in localStorage if possible. */
export const webCopy = ref('');
try {
  webCopy.value = localStorage.getItem(STORAGE_KEY) ?? '';
  watch(webCopy, (typed) => localStorage.setItem(STORAGE_KEY, typed));
} catch {
  // Pages in a sandbox have no storage.
}

const ownAddress = (): string => location.href.replace(/#.*/s, '');

/** Who can open this very page. */
export const ownReach = computed((): Reach => reachOf(ownAddress()));

/** What links begin with. */
export const pageAddress = computed(
  (): string => (isPrivate(ownReach.value) && webAddress(webCopy.value)) || ownAddress(),
);

export const linkReach = computed((): Reach => reachOf(pageAddress.value));
