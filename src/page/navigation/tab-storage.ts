/*
 * Values that belong to one browser tab, and survive a reload. They are kept in sessionStorage, which tabs do not share.
 * Where the browser forbids storage, or it is full, they last only until the page is left.
 */

const inMemory = new Map<string, string>();

export function readFromTab(key: string): string | undefined {
  try {
    return inMemory.get(key) ?? sessionStorage.getItem(key) ?? undefined;
  } catch {
    return undefined;
  }
}

/** @returns whether the value will survive a reload */
export function storeInTab(key: string, value: string): boolean {
  inMemory.set(key, value);
  try {
    sessionStorage.setItem(key, value);
    return true;
  } catch {
    return false;
  }
}
