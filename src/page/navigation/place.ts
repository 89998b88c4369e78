/* The page's hash router. A `Place` is a route: `#/lessons/election/3` is { kind: 'lesson', name: 'election', stop: 3 }. */
import { computed, ref, watch } from 'vue';
import { readFromTab, storeInTab } from './tab-storage.ts';

/** A place that shows the playground. */
type PlaygroundPlace =
  /** One of the playground's example questions; the first one if there is no name. */
  | { readonly kind: 'question'; readonly name: string | undefined }
  /** An edited or shared scenario, compressed into the URL. */
  | { readonly kind: 'run'; readonly packed: string }
  /** A scenario that ships. */
  | { readonly kind: 'scenario'; readonly name: string };

/** Names the text that the user has typed on top of a place's scenario (draft.ts). */
interface WithDraft {
  readonly draft?: string;
}

/** What the page shows. It is stored in the URL fragment, so that reloading, bookmarks and the back button work. */
export type Place =
  | (PlaygroundPlace & WithDraft)
  | { readonly kind: 'lessons' }
  | { readonly kind: 'lesson'; readonly name: string; readonly stop: number }
  | { readonly kind: 'puzzle'; readonly name: string }
  /** A part of the page for an iframe; `embed/embed.ts` reads the rest of its address. */
  | { readonly kind: 'embed'; readonly address: string }
  | { readonly kind: 'accuracy' };

const DRAFT_SUFFIX = /\/draft-(\w+)$/;

export const withoutDraft = (hash: string): string => hash.replace(DRAFT_SUFFIX, '');

function withDraft(hash: string, draft: string): string {
  return `${withoutDraft(hash).replace(/\/$/, '') || '#'}/draft-${draft}`;
}

function placeOf(hash: string): Place {
  const plain = plainPlaceOf(withoutDraft(hash));
  const draft = DRAFT_SUFFIX.exec(hash)?.[1];
  return draft !== undefined && isPlayground(plain) ? { ...plain, draft } : plain;
}

function plainPlaceOf(hash: string): Place {
  const [kind, name = '', step] = hash.replace(/^#\/?/, '').split('/');
  switch (kind) {
    case 'run':
      return { kind, packed: name };
    case 'scenario':
      return { kind, name };
    case 'lessons':
      return name === '' ? { kind } : { kind: 'lesson', name, stop: Math.max(1, Math.trunc(Number(step)) || 1) };
    case 'puzzles':
      return name === '' ? { kind: 'lessons' } : { kind: 'puzzle', name };
    case 'embed':
    case 'piece': // The name of `embed` up to version 1.0.0.
      return { kind: 'embed', address: hash.replace(/^#\/?\w+\/?/, '') };
    case 'accuracy':
      return { kind };
    default:
      return { kind: 'question', name: kind === 'ask' ? name : undefined };
  }
}

export function hashOf(place: Place): string {
  const draft = isPlayground(place) ? place.draft : undefined;
  return draft === undefined ? plainHashOf(place) : withDraft(plainHashOf(place), draft);
}

function plainHashOf(place: Place): string {
  switch (place.kind) {
    case 'question':
      return place.name === undefined ? '#/' : `#/ask/${place.name}`;
    case 'run':
      return `#/run/${place.packed}`;
    case 'embed':
      return `#/embed/${place.address}`;
    case 'scenario':
      return `#/scenario/${place.name}`;
    case 'lesson':
      return `#/lessons/${place.name}/${place.stop}`;
    case 'puzzle':
      return `#/puzzles/${place.name}`;
    default:
      return `#/${place.kind}`;
  }
}

const LAST_HASH_KEY = 'etcdsim last hash';

/** A reload directly after a keystroke may load the address as it was before it named the draft. This puts the name back. */
function restoreDraftName(): void {
  const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  const last = readFromTab(LAST_HASH_KEY) ?? '';
  const draft = DRAFT_SUFFIX.exec(last)?.[1];
  const isLost = navigation?.type === 'reload' && draft !== undefined && withDraft(location.hash, draft) === last;
  if (isLost) history.replaceState(null, '', last);
}
restoreDraftName();

const hash = ref(location.hash);
watch(hash, (now) => storeInTab(LAST_HASH_KEY, now), { immediate: true, flush: 'sync' });
addEventListener('hashchange', () => {
  hash.value = location.hash;
});

/** This prefix shows a run or a lesson as a *story*, a full-screen slide show: `#/story/lessons/election/1`. */
const STORY = /^#\/story(\/|$)/;

/** The place stays the same when a story begins or ends, so that its run stays open. */
const plainHash = computed(() => hash.value.replace(STORY, '#/'));

export const place = computed(() => placeOf(plainHash.value));

/** Whether the address asks for a story. */
export const asksForStory = computed(() => STORY.test(hash.value));

export function storyHashOf(target: Place): string {
  return hashOf(target).replace('#/', '#/story/');
}

const LAST_PLAYGROUND_KEY = 'etcdsim last playground';

/** Where the playground was left, for the way back from another page. It survives a reload of that page. */
export const lastPlayground = ref(hashOf(placeOf(readFromTab(LAST_PLAYGROUND_KEY) ?? '')));
watch(
  place,
  (now) => {
    if (!isPlayground(now)) return;
    lastPlayground.value = hashOf(now);
    storeInTab(LAST_PLAYGROUND_KEY, lastPlayground.value);
  },
  { immediate: true },
);

export function isPlayground(place: Place): place is PlaygroundPlace & WithDraft {
  return place.kind === 'question' || place.kind === 'scenario' || place.kind === 'run';
}

export function goTo(next: Place): void {
  location.hash = hashOf(next);
}

/** The place that the page itself last wrote into the address. */
let writtenPlace: Place | undefined;

/** Whether a place only records what the page already shows, so that there is nothing to open. */
export function isAlreadyShown(wanted: Place): boolean {
  return wanted === writtenPlace;
}

interface UrlUpdate {
  /** Whether to add an entry to the browser's history, instead of replacing the current entry. */
  readonly newEntry: boolean;
}

/** Writes into the address what the page already shows. */
export function updateUrl(next: Place, update: UrlUpdate): void {
  writeHash(asksForStory.value ? storyHashOf(next) : hashOf(next), update);
}

/** Makes the address name a draft, and leaves the rest of it as it is. A report's address is not a `Place`. */
export function addDraftToUrl(draft: string, update: UrlUpdate): void {
  writeHash(withDraft(location.hash, draft), update);
}

function writeHash(address: string, { newEntry }: UrlUpdate): void {
  if (newEntry) history.pushState(null, '', address);
  else history.replaceState(null, '', address);
  hash.value = address;
  writtenPlace = place.value;
}
