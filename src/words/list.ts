/** `m1`, `m1 and m2`, `m1, m2 and m3`. */
export function listed(words: readonly string[]): string {
  return joined(words, 'and');
}

/** `a`, `a or b`, `a, b or c`. */
export function eitherOf(words: readonly string[]): string {
  return joined(words, 'or');
}

/** Intl.ListFormat would load its locale data at the start of every command and thread. */
function joined(words: readonly string[], conjunction: string): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} ${conjunction} ${words.at(-1)}`;
}

/** For the start of a sentence. Names such as m2 stay as they are. */
export function capital(text: string): string {
  return /^[a-z]+-?\d/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

/** Joins sentences, and skips empty ones. */
export function sentences(...texts: readonly (string | undefined)[]): string {
  return texts.filter((text) => text !== undefined && text !== '').join(' ');
}
