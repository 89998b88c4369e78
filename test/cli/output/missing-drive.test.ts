import { existsSync } from 'node:fs';
import { win32 } from 'node:path';
import { expect, test } from 'vitest';
import { checkOutFolder } from '../../../src/cli/output/out-files.ts';
import { IS_POSIX } from '../../platform.ts';

test('--out on a Windows drive that does not exist is refused', async () => {
  const drive = [...'QRSTUVWXYZ'].map((letter) => `${letter}:\\`).find((root) => !existsSync(root));
  await expect(checkOutFolder(`${drive}results\\a`, win32)).rejects.toThrow(/there is no drive or share [Q-Z]:\\$/);
});

// Windows would look for the server on the network.
test.runIf(IS_POSIX)('--out on a Windows share that does not exist is refused', async () => {
  await expect(checkOutFolder('\\\\server\\share\\a', win32)).rejects.toThrow(
    /there is no drive or share \\\\server\\share\\$/,
  );
});
