import { computed, ref, watch } from 'vue';
import { session } from './session.js';
import { ways } from './shown-run.js';
import { type Election, electionsOf, openingUs } from './stage/elections.js';
import { EventTimes } from './stage/event-times.js';
import { Pace, SPEEDS } from './stage/pace.js';

/** With reduced motion, playing goes from event to event instead, this often. */
const STEP_MS = 600;

const nowUs = ref(0);
const isPlaying = ref(false);
const chosenSpeed = ref<number>();
const recording = computed(() => session.run.value?.recording);
const elections = computed((): readonly Election[] => (recording.value ? electionsOf(recording.value) : []));
const pace = computed(() => recording.value && new Pace(recording.value, elections.value, ways.value!.typicalUs));
const eventTimes = computed(() => recording.value && new EventTimes(recording.value));

/** The one moment that all of the page shows, as `Recording` counts time. */
export const player = {
  nowUs: computed(() => nowUs.value),
  /** Seconds since the workload started, as people see it. */
  nowS: computed(() => (nowUs.value - (recording.value?.startUs ?? 0)) / 1e6),
  isPlaying,
  /** Simulated seconds per second of watching. */
  speed: computed({
    get: (): number => chosenSpeed.value ?? pace.value?.at(nowUs.value) ?? 1,
    set: (speed: number) => {
      chosenSpeed.value = speed;
    },
  }),
  /** Whether the speed changes by itself, so that elections can be followed. */
  slowsDown: computed(() => chosenSpeed.value === undefined),
  elections,

  /** Plays slowly around elections and faults, and in real time otherwise. */
  slowDownByItself(): void {
    chosenSpeed.value = undefined;
  },

  seek(atUs: number): void {
    const run = recording.value;
    if (run !== undefined) nowUs.value = Math.min(run.endUs, Math.max(run.startUs, atUs));
  },

  toggle(): void {
    const run = recording.value;
    if (!isPlaying.value && run !== undefined && nowUs.value >= run.endUs) player.seek(run.startUs);
    isPlaying.value = !isPlaying.value;
  },

  /** Stops, and goes to the next visible event, or to the one before. */
  step(direction: 1 | -1): void {
    isPlaying.value = false;
    const times = eventTimes.value;
    if (times !== undefined) player.seek(direction === 1 ? times.after(nowUs.value) : times.before(nowUs.value));
  },

  /** The next election, or the one before; undefined if there is none. */
  election(direction: 1 | -1): Election | undefined {
    if (direction === 1) return elections.value.find(({ fromUs }) => fromUs > nowUs.value);
    return elections.value.findLast(({ fromUs }) => fromUs < nowUs.value);
  },

  goToElection(direction: 1 | -1): void {
    const election = player.election(direction);
    if (election !== undefined) player.seek(election.fromUs);
  },
};

let lastFrameMs = 0;

function advance(frameMs: number): void {
  if (!isPlaying.value) return;
  // A page in the background gets no frames for a while.
  const passedMs = Math.min(100, Math.max(0, frameMs - lastFrameMs));
  player.seek(nowUs.value + passedMs * 1000 * player.speed.value);
  lastFrameMs = frameMs;
  if (nowUs.value >= (recording.value?.endUs ?? 0)) isPlaying.value = false;
  else requestAnimationFrame(advance);
}

function stepOn(): void {
  if (!isPlaying.value) return;
  const next = eventTimes.value?.after(nowUs.value) ?? 0;
  player.seek(next);
  if (next >= (recording.value?.endUs ?? 0)) isPlaying.value = false;
  else setTimeout(stepOn, STEP_MS);
}

watch(isPlaying, (plays) => {
  if (!plays) return;
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
    stepOn();
    return;
  }
  lastFrameMs = performance.now();
  requestAnimationFrame(advance);
});

watch(session.run, (run, before) => {
  if (run === undefined) return;
  // A changed scenario keeps the moment that was shown, unless its run is shorter.
  const isOther = run.settings.name !== before?.settings.name;
  const sinceStartUs = nowUs.value - (before?.recording.startUs ?? 0);
  player.seek(isOther ? openingUs(run.recording, elections.value) : run.recording.startUs + sinceStartUs);
});

/** Minimum playback time until a stop, s. The next speed may take over twice as long. */
const WATCHED_S = 1.6;

const goalUs = ref<number>();

/** The moment at which the player stands, or at which it will stop by itself. */
export const headingForUs = computed(() => goalUs.value ?? nowUs.value);

/** Plays from a little before a moment up to it, slowly enough to follow. With reduced motion, it goes there at once. */
export function playTo(atUs: number, leadUs: number): void {
  player.isPlaying.value = false;
  goalUs.value = undefined;
  if (leadUs <= 0 || matchMedia('(prefers-reduced-motion: reduce)').matches) {
    player.slowDownByItself();
    player.seek(atUs);
    return;
  }
  const wanted = leadUs / 1e6 / WATCHED_S;
  player.speed.value = SPEEDS.find((speed) => speed <= wanted) ?? SPEEDS.at(-1)!;
  player.seek(atUs - leadUs);
  goalUs.value = atUs;
  player.isPlaying.value = true;
}

watch(player.nowUs, (nowUs) => {
  if (goalUs.value === undefined || nowUs < goalUs.value) return;
  const atUs = goalUs.value;
  goalUs.value = undefined;
  player.isPlaying.value = false;
  player.seek(atUs);
  player.slowDownByItself();
});

// Pausing discards the target time.
watch(player.isPlaying, (isPlaying) => {
  if (isPlaying || goalUs.value === undefined) return;
  goalUs.value = undefined;
  player.slowDownByItself();
});
