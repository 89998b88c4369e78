import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { open, startChromium } from './chromium.ts';

describe('the playground in Chromium', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('opens from a local file without network requests', async () => {
    const { page, troubles } = await open(browser);
    expect(await page.locator('h1').textContent()).toContain('members');
    expect(troubles).toEqual([]);
  });
});
