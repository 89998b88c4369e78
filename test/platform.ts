/* Features that some operating systems lack. A test that needs one uses `runIf`, so that the summary names it if it is skipped. */

import { lstatSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Whether a child process can handle a signal, a script with a `#!` line is a program, and /dev has devices.
 * Windows has none of these.
 */
export const IS_POSIX: boolean = process.platform !== 'win32';

/** Windows allows symbolic links only for administrators and in developer mode. */
export const HAS_SYMLINKS: boolean = canCreateSymlink();

function canCreateSymlink(): boolean {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  try {
    symlinkSync('target', join(folder, 'link'));
    // Wine reports success without creating the link.
    return lstatSync(join(folder, 'link')).isSymbolicLink();
  } catch {
    return false;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
