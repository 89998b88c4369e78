/** Lets Node import a module of a plug-in, which runs its code. Nothing else in the program imports by a computed name. */
export function importUrl(url: string): Promise<Readonly<Record<string, unknown>>> {
  return import(url);
}
