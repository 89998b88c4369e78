import { win32 } from 'node:path';
import { expect, test } from 'vitest';
import { checkOutFolder } from '../../src/cli/out-files.js';

test.for(['Z:\\results\\a', '\\\\server\\share\\a'])('--out %s ends at a root that does not exist', async (folder) => {
  await expect(checkOutFolder(folder, win32)).rejects.toThrow(/there is no drive or share (?:Z:|\\\\server\\share)\\$/);
});
