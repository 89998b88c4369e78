/* The page's hash router. A `Place` is a route: `#/lessons/election/3` is { kind: 'lesson', name: 'election', stop: 3 }. */
import { computed, ref, watch } from 'vue';

/** What the page shows. It is stored in the URL fragment, so that reloading, bookmarks and the back button work. */
export type Place =
  /** One of the playground's example questions; the first one if there is no name. */
  | { readonly kind: 'question'; readonly name: string | undefined }
  /** An edited or shared scenario, compressed into the URL. */
  | { readonly kind: 'run'; readonly packed: string }
  /** A scenario that ships. */
  | { readonly kind: 'scenario'; readonly name: string }
  | { readonly kind: 'lessons' }
  | { readonly kind: 'lesson'; readonly name: string; readonly stop: number }
  | { readonly kind: 'puzzle'; readonly name: string }
  /** A part of the page for an iframe; `embed/embed.ts` reads the rest of its address. */
  | { readonly kind: 'embed'; readonly address: string }
  | { readonly kind: 'accuracy' };

function placeOf(hash: string): Place {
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

const hash = ref(location.hash);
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

/** Where the playground was left, for the way back from another page. */
export const lastPlayground = ref('#/');
watch(place, (now) => {
  if (isPlayground(now)) lastPlayground.value = hashOf(now);
});

export function isPlayground({ kind }: Place): boolean {
  return kind === 'question' || kind === 'scenario' || kind === 'run';
}

export function goTo(next: Place): void {
  location.hash = hashOf(next);
}

/** Writes into the address what the page already shows. */
export function updateUrl(next: Place, { newEntry }: { readonly newEntry: boolean }): void {
  const address = asksForStory.value ? storyHashOf(next) : hashOf(next);
  if (newEntry) history.pushState(null, '', address);
  else history.replaceState(null, '', address);
  hash.value = address;
}
