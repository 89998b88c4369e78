import { setFlagsFromString } from 'node:v8';

/** Tunes V8 for simulations. Call it before anything else is loaded. */
export function setV8Flags(): void {
  // Node lets a large heap grow to four times what is in use before it collects garbage: an hour of a busy cluster then
  // takes more than 1 GB. Growth by 50 % is enough, and takes no more CPU time.
  setFlagsFromString('--heap-growing-percent=50');
  // Node 20 optimises functions so early that a short run ends before it has gained anything. With three times the default budget, such
  // a run takes a quarter less CPU time, and a long one 0.2 s more. Later versions wait for longer by themselves.
  if (process.versions.v8.startsWith('11.')) setFlagsFromString('--interrupt-budget=200000');
}
