import { describe, expect, test } from 'vitest';
import { emptyFolder } from '../empty-folder.ts';

describe('the working directory', () => {
  const root = process.cwd();

  test('is restored even if a test ends inside its temporary folder', { repeats: 1 }, () => {
    expect(process.cwd()).toBe(root);
    process.chdir(emptyFolder());
  });
});
