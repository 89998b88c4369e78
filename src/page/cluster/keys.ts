/* The page's global keyboard shortcuts, for playback, full screen, undo and redo. */
import { player } from '../player.ts';
import { session } from '../session.ts';
import { beginStory, canBeStory } from '../story/full-screen.ts';

/** The keys that work all over the page, as its help lists them. */
export const KEYS: readonly { readonly keys: string; readonly text: string }[] = [
  { keys: 'space', text: 'play or pause' },
  { keys: '← →', text: 'one event back or forward' },
  { keys: 'Shift ← →', text: 'previous or next election' },
  { keys: 'F', text: 'full screen' },
  { keys: 'Ctrl Z', text: 'undo the last change' },
  { keys: 'Ctrl Shift Z', text: 'redo it' },
  { keys: 'Home End', text: 'start or end of the run' },
  { keys: 'Page Up Page Down', text: 'a twentieth of the time bar, when it has the focus' },
  { keys: '+ − 0', text: 'zoom the time bar in, out, and back, when it has the focus' },
];

/** Elements that handle key presses themselves. */
const HANDLES_KEYS =
  'input, textarea, select, [contenteditable], [role=menu], [role=dialog], [role=listbox], [role=tablist]';
/** Elements that the space bar activates. */
const ACTIVATED_BY_SPACE = 'button, a, summary, [role=button]';

/**
 * Handles a shortcut, unless the focused element uses the key itself. Sliders with `data-time` leave the keys to this
 * handler.
 */
export function onKey(event: KeyboardEvent): void {
  const { key, shiftKey, target } = event;
  onUndoKey(event);
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || !(target instanceof Element)) return;
  if (target.closest(HANDLES_KEYS) !== null) return;
  const slider = target.closest('[role=slider], [role=spinbutton]');
  if (slider !== null && !slider.hasAttribute('data-time')) return;
  const action = actionOf(key, shiftKey);
  if (action === undefined || (key === ' ' && target.closest(ACTIVATED_BY_SPACE) !== null)) return;
  event.preventDefault();
  action();
}

/** Handles Ctrl+Z, and Ctrl+Shift+Z or Ctrl+Y. A text field handles these keys itself, to undo typing. */
export function onUndoKey(event: KeyboardEvent): void {
  const { ctrlKey, metaKey, shiftKey, altKey, target } = event;
  if (!(ctrlKey || metaKey) || altKey || event.defaultPrevented) return;
  if (!(target instanceof Element) || target.closest('input, textarea, [contenteditable]') !== null) return;
  const key = event.key.toLowerCase();
  const isRedo = (key === 'z' && shiftKey) || (key === 'y' && ctrlKey);
  if (key !== 'z' && !isRedo) return;
  event.preventDefault();
  void (isRedo ? session.redo() : session.undo());
}

function actionOf(key: string, isShifted: boolean): (() => void) | undefined {
  switch (key) {
    case ' ':
      return () => player.toggle();
    case 'ArrowLeft':
      return () => (isShifted ? player.goToElection(-1) : player.step(-1));
    case 'ArrowRight':
      return () => (isShifted ? player.goToElection(1) : player.step(1));
    case 'f':
      return canBeStory.value ? () => beginStory() : undefined;
    case 'Home':
      return () => player.seek(Number.NEGATIVE_INFINITY);
    case 'End':
      return () => player.seek(Number.POSITIVE_INFINITY);
    default:
      return undefined;
  }
}
