import { shallowRef } from 'vue';

const KEY = 'etcdsim solved puzzles';

/** The names of the puzzles that have been solved in this browser. */
export const solved = shallowRef<ReadonlySet<string>>(new Set(stored()));

// Some browsers deny localStorage to file: URLs. Solved puzzles are then remembered only while the page is open.

function stored(): readonly string[] {
  try {
    return localStorage.getItem(KEY)?.split(' ') ?? [];
  } catch {
    return [];
  }
}

export function markSolved(name: string): void {
  solved.value = new Set([...solved.value, name]);
  try {
    localStorage.setItem(KEY, [...solved.value].join(' '));
  } catch {
    return;
  }
}
