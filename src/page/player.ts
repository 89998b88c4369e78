/*
 * Plays back the recording of the current run, like a video player. All views show the player's position, `nowUs`. Unless
 * the user chooses a speed, playback slows down around elections and faults.
 */
import { computed, ref, watch } from 'vue';
import { session } from './session.ts';
import { ways } from './shown-run.ts';
import { type Election, electionsOf, openingUs } from './stage/elections.ts';
import { EventTimes } from './stage/event-times.ts';
import { Pace, SPEEDS } from './stage/pace.ts';

/** If the user prefers reduced motion, playback jumps from event to event at this interval. */
const STEP_MS = 600;

const nowUs = ref(0);
const isPlaying = ref(false);
const chosenSpeed = ref<number>();
const recording = computed(() => session.run.value?.recording);
const elections = computed((): readonly Election[] => (recording.value ? electionsOf(recording.value) : []));
const pace = computed(() => recording.value && new Pace(recording.value, elections.value, ways.value!.typicalUs));
const eventTimes = computed(() => recording.value && new EventTimes(recording.value));

/** The playback state and its controls. Times in µs count from the start of the cluster, as in `Recording`. */
export const player = {
  nowUs: computed(() => nowUs.value),
  /** Seconds since the workload started, as people see it. */
  nowSec: computed(() => (nowUs.value - (recording.value?.startUs ?? 0)) / 1e6),
  isPlaying,
  /** Simulated seconds per second of watching. */
  speed: computed({
    get: (): number => chosenSpeed.value ?? pace.value?.at(nowUs.value) ?? 1,
    set: (speed: number) => {
      chosenSpeed.value = speed;
    },
  }),
  /** Whether the speed changes by itself, so that elections can be followed. */
  isSpeedAutomatic: computed(() => chosenSpeed.value === undefined),
  elections,

  /** Plays slowly around elections and faults, and in real time otherwise. */
  setAutomaticSpeed(): void {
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

function advanceByEvent(): void {
  if (!isPlaying.value) return;
  const next = eventTimes.value?.after(nowUs.value) ?? 0;
  player.seek(next);
  if (next >= (recording.value?.endUs ?? 0)) isPlaying.value = false;
  else setTimeout(advanceByEvent, STEP_MS);
}

watch(isPlaying, (plays) => {
  if (!plays) return;
  if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
    advanceByEvent();
    return;
  }
  lastFrameMs = performance.now();
  requestAnimationFrame(advance);
});

watch(session.run, (run, before) => {
  if (run === undefined) return;
  // A changed scenario keeps the moment that was shown, unless its run is shorter.
  const isOtherScenario = run.settings.name !== before?.settings.name;
  const sinceStartUs = nowUs.value - (before?.recording.startUs ?? 0);
  player.seek(isOtherScenario ? openingUs(run.recording, elections.value) : run.recording.startUs + sinceStartUs);
});

/** The wall-clock duration that `playTo` aims for. Rounding down to one of `SPEEDS` can make it over twice as long. */
const PLAY_TO_SEC = 1.6;

/** Where `playTo` will pause; undefined at other times. */
const targetUs = ref<number>();

/** The time at which `playTo` will pause, or else the current position. */
export const headingForUs = computed(() => targetUs.value ?? nowUs.value);

/** Plays the `leadUs` before `atUs`, slowly enough to follow, and pauses. With reduced motion, jumps straight to `atUs`. */
export function playTo(atUs: number, leadUs: number): void {
  player.isPlaying.value = false;
  targetUs.value = undefined;
  if (leadUs <= 0 || matchMedia('(prefers-reduced-motion: reduce)').matches) {
    player.setAutomaticSpeed();
    player.seek(atUs);
    return;
  }
  const wanted = leadUs / 1e6 / PLAY_TO_SEC;
  player.speed.value = SPEEDS.find((speed) => speed <= wanted) ?? SPEEDS.at(-1)!;
  player.seek(atUs - leadUs);
  targetUs.value = atUs;
  player.isPlaying.value = true;
}

watch(player.nowUs, (nowUs) => {
  if (targetUs.value === undefined || nowUs < targetUs.value) return;
  const atUs = targetUs.value;
  targetUs.value = undefined;
  player.isPlaying.value = false;
  player.seek(atUs);
  player.setAutomaticSpeed();
});

// Pausing discards the target time.
watch(player.isPlaying, (isPlaying) => {
  if (isPlaying || targetUs.value === undefined) return;
  targetUs.value = undefined;
  player.setAutomaticSpeed();
});
