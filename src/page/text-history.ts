/** The undo and redo stacks of the scenario's text. They hold whole texts, whether valid or not. */
export class TextHistory {
  /** The text before each change, the newest last. */
  private readonly undoable: string[] = [];
  /** The text before each undo, the newest last. */
  private readonly redoable: string[] = [];

  /** Begins a change. What was undone before it can no longer be redone. */
  record(textBefore: string): void {
    this.undoable.push(textBefore);
    this.redoable.length = 0;
  }

  /** @returns the text before the last change; undefined if there was no change */
  undo(current: string): string | undefined {
    return step(current, { from: this.undoable, to: this.redoable });
  }

  /** @returns the text before the last undo; undefined if nothing was undone */
  redo(current: string): string | undefined {
    return step(current, { from: this.redoable, to: this.undoable });
  }

  clear(): void {
    this.undoable.length = 0;
    this.redoable.length = 0;
  }
}

function step(current: string, { from, to }: { readonly from: string[]; readonly to: string[] }): string | undefined {
  // A change may have ended where it began, as when a number is dragged back.
  while (from.at(-1) === current) from.pop();
  const text = from.pop();
  if (text !== undefined) to.push(current);
  return text;
}
