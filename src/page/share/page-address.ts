import { computed, ref, watch } from 'vue';
import { isPrivate, type Reach, reachOf, webAddress } from './reach.js';

const STORED = 'etcdsim-web-copy';

/** Where the reader says that another copy of the page is, as typed. The browser remembers it, if it may. */
export const webCopy = ref('');
try {
  webCopy.value = localStorage.getItem(STORED) ?? '';
  watch(webCopy, (typed) => localStorage.setItem(STORED, typed));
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
