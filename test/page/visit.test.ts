import { readFile } from 'node:fs/promises';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { election } from '../../src/page/lessons/election.ts';
import { QUESTIONS } from '../../src/page/lessons/questions.ts';
import { simulate } from '../../src/page/simulate.ts';
import { linkTo, open, SMALL_RUN, startChromium } from './chromium.ts';

const [first] = QUESTIONS;

const startTimes = new Map<string, string>();

/** The control plane's start-up time, formatted as in the playground. */
function startTime(text: string): string {
  if (!startTimes.has(text)) startTimes.set(text, simulatedStartTime(text));
  return startTimes.get(text)!;
}

function simulatedStartTime(text: string): string {
  const answer = simulate({ text, replication: 0, version: 'test', record: false });
  if (answer.kind !== 'ran') throw new Error('the scenario has mistakes');
  return `${Math.round(answer.result.metrics['total']!.value)} s`;
}

/** The serious accessibility violations that axe finds. */
async function faults(page: Page, runOnly?: string[]): Promise<string[]> {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(
    (runOnly) =>
      (globalThis as unknown as { axe: typeof axe }).axe.run({
        ...(runOnly && { runOnly }),
        // This rule joins the texts of a drawing without spaces, and then fails to find them in the accessible name.
        rules: { 'label-content-name-mismatch': { enabled: false } },
      }),
    runOnly,
  );
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html.slice(0, 160)).join(' | ')}`);
}

describe('the playground', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('opens with an answered question, and returns to it with the back button', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser);
    const answer = page.locator('.verdict');
    await answer.filter({ hasText: startTime(first!.scenario) }).waitFor();
    await page.getByRole('link', { name: QUESTIONS[1]!.text }).click();
    await answer.filter({ hasText: startTime(QUESTIONS[1]!.scenario) }).waitFor();
    await page.getByRole('link', { name: 'How accurate?' }).click();
    await page.getByRole('heading', { name: /predicted real clusters/ }).waitFor();
    await page.goBack();
    await answer.filter({ hasText: startTime(QUESTIONS[1]!.scenario) }).waitFor();
    await page.goBack();
    await answer.filter({ hasText: startTime(first!.scenario) }).waitFor();
    expect(troubles).toEqual([]);
  });

  test('restores the results and the playback time from a shared link', async () => {
    const text = first!.scenario.replace('30ms', '12ms');
    const { page, troubles } = await open(browser, { hash: await linkTo(text, 21.25) });
    await page.locator('.verdict', { hasText: startTime(text) }).waitFor();
    await page.getByText('21.25 s').first().waitFor();
    await page.getByText('made by version 0.0.1').waitFor();
    expect(troubles).toEqual([]);
  });

  test('saves the scenario as a YAML file', async () => {
    const { page } = await open(browser);
    await page.getByRole('button', { name: 'Share' }).click();
    const [saved] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Save leader-dies.yaml' }).click(),
    ]);
    expect(await readFile(await saved.path(), 'utf8')).toBe(first!.scenario);
  });

  test('saves the run as an interactive report', { tags: 'slow' }, async () => {
    const { page } = await open(browser);
    await page.getByRole('button', { name: 'Share' }).click();
    const [saved] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Save as an interactive report' }).click(),
    ]);
    const file = `${await saved.path()}.html`;
    await saved.saveAs(file);
    const report = await open(browser, { file });
    await report.page.locator('.verdict', { hasText: startTime(first!.scenario) }).waitFor();
    expect(report.troubles).toEqual([]);
  });

  test('ignores HTML in a link, and reports a damaged link', { tags: 'slow' }, async () => {
    const evil = '<img src=x onerror=alert(1)><script>alert(1)</script>';
    const named = `name: "${evil}"\ndescription: "${evil}"\n${election.scenario.replace(/^name.*\n/, '')}`;
    const { page, troubles } = await open(browser, { hash: await linkTo(named) });
    page.on('dialog', () => (troubles as string[]).push('a script has run'));
    await page.getByRole('button', { name: 'Share' }).click();
    await page.goto(`${page.url().split('#')[0]}#/run/1garbage`);
    await page.getByText('This link is damaged').waitFor();
    await page.locator('.verdict', { hasText: startTime(first!.scenario) }).waitFor();
    expect(await page.locator('img').count()).toBe(0);
    expect(troubles).toEqual([]);
  });

  test('lets the user stop a very long run that was opened from a link', { tags: 'slow' }, async () => {
    const endless = [
      'name: endless',
      'workload: { kind: closed-loop, operations: put, clients: 1000 }',
      'stop: { after: 100h }',
    ].join('\n');
    const { page } = await open(browser, { hash: SMALL_RUN });
    await page.goto(`${page.url().split('#')[0]}${await linkTo(endless)}`);
    await page.getByRole('button', { name: 'Stop' }).click();
    await page.getByText('was stopped before its end').waitFor();
  });

  test.each(['light', 'dark'] as const)(
    'has no serious accessibility violations in the %s theme',
    { tags: 'slow' },
    async (colorScheme) => {
      const { page } = await open(browser, { colorScheme, reducedMotion: 'reduce' });
      // The other rules do not depend on colours.
      const rules = colorScheme === 'dark' ? ['color-contrast', 'link-in-text-block'] : undefined;
      expect(await faults(page, rules)).toEqual([]);
      for (const [hash, shown] of [
        ['#/lessons', 'An election'],
        ['#/lessons/election/2', 'still there'],
        ['#/accuracy', 'time without writes'],
      ] as const) {
        await page.goto(`${page.url().split('#')[0]}${hash}`);
        await page.locator('main').getByText(shown).first().waitFor();
        expect([hash, await faults(page, rules)]).toEqual([hash, []]);
      }
    },
  );
});
