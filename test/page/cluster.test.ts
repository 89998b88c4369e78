import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { linkTo, open, startChromium } from './chromium.ts';

/** Seconds since the workload started, as the time bar reports them to a screen reader. */
async function nowOf(page: Page): Promise<number> {
  return Number(await cursorOf(page).getAttribute('aria-valuenow'));
}

function cursorOf(page: Page) {
  return page.getByRole('slider', { name: 'time' });
}

/** Runs in the page. Returns the pairs of members where one's label or log overlaps the other's circle, label or log. */
const OVERLAPS = `(() => {
  const parts = [...document.querySelectorAll('.member :is(.paper, .line, .words rect)')]
    .map((part) => ({ part, name: part.closest('.member').querySelector('.name').textContent, box: part.getBoundingClientRect() }))
    .filter(({ box }) => box.width > 0);
  const touches = (a, { part, box: b }) => {
    if (!part.matches('.paper')) return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    const [x, y] = [b.left + b.width / 2, b.top + b.height / 2];
    return Math.hypot(Math.max(0, a.left - x, x - a.right), Math.max(0, a.top - y, y - a.bottom)) < b.width / 2;
  };
  return parts
    .filter(({ part }) => !part.matches('.paper'))
    .flatMap(({ name, box }) => parts.filter((other) => other.name !== name && touches(box, other)).map((other) => name + other.name));
})()`;

describe('the animated cluster view', { tags: 'chromium' }, () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startChromium();
  });
  afterAll(() => browser?.close());

  test('can be played, paused and stepped in both directions with the keyboard', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser);
    const begin = await nowOf(page);
    await page.keyboard.press('Space');
    await expect.poll(() => nowOf(page)).toBeGreaterThan(begin);
    await page.keyboard.press('Space');
    await page.keyboard.press('ArrowRight');
    const visited = [await nowOf(page)];
    for (let i = 0; i < 5; i++) {
      await page.keyboard.press('ArrowRight');
      visited.push(await nowOf(page));
    }
    expect(new Set(visited).size).toBe(6);
    for (const before of visited.slice(0, -1).reverse()) {
      await page.keyboard.press('ArrowLeft');
      expect(await nowOf(page)).toBe(before);
    }
    await page.keyboard.press('Home');
    expect(await nowOf(page)).toBe(0);
    await page.keyboard.press('Shift+ArrowRight');
    expect(await page.getByRole('button', { name: /^m\d: asks for votes/ }).count()).toBe(1);
    expect(troubles).toEqual([]);
  });

  test('lets the user kill the leader with a click, which causes an election', { tags: 'slow' }, async () => {
    const { page, troubles } = await open(browser);
    await page.keyboard.press('End');
    const end = await nowOf(page);
    const leader = page.getByRole('button', { name: /^m\d: leader/ });
    const ended = (await leader.getAttribute('aria-label'))!;
    const name = ended.slice(0, 2);
    const termIn = (label: string | null): number => Number(/term (\d+)/.exec(label!)![1]);
    // Drag the cursor to the middle of the run.
    const knob = (await cursorOf(page).boundingBox())!;
    const bar = (await page.getByRole('region', { name: 'the whole run' }).boundingBox())!;
    await page.mouse.move(knob.x + knob.width / 2, knob.y + knob.height / 2);
    await page.mouse.down();
    await page.mouse.move(bar.x + bar.width / 2, knob.y + knob.height / 2, { steps: 4 });
    await page.mouse.up();
    const middle = await nowOf(page);
    expect(middle / end).toBeCloseTo(0.5, 1);

    await leader.click();
    await page.getByRole('button', { name: 'Kill it' }).click();
    await page.getByRole('button', { name: new RegExp(`^${name}: killed`) }).waitFor();
    // The cursor is at the fault, whose time is rounded up to a readable value.
    const injected = await nowOf(page);
    expect(injected).toBeGreaterThanOrEqual(middle);
    expect(injected).toBeCloseTo(middle, 1);
    expect(injected * 100).toBeCloseTo(Math.round(injected * 100), 6);
    await page.keyboard.press('End');
    expect(termIn(await leader.getAttribute('aria-label'))).toBeGreaterThan(termIn(ended));

    // Undo the fault: the old leader now keeps its role.
    await page.getByRole('button', { name: new RegExp(`^${name}:`) }).press('Enter');
    await page.getByRole('button', { name: /^Undo: killed/ }).press('Enter');
    await expect.poll(() => leader.getAttribute('aria-label')).toBe(ended);
    expect(troubles).toEqual([]);
  });

  test.each([5, 7, 9])(
    'draws the circles, labels and logs of %i members without overlap',
    { tags: 'slow' },
    async (members) => {
      const scenario = `name: crowd
cluster: { members: ${members}, leader: m1 }
workload: { kind: open-loop, operations: put, rate: 5/s }
stop: { after: 6s }
faults:
  - { at: 1s, action: partition, target: m${members - 1} }
  - { at: 3s, action: crash, target: m${members} }
`;
      const { page } = await open(browser, { hash: await linkTo(scenario, 5), reducedMotion: 'reduce' });
      for (const viewport of [
        { width: 1280, height: 720 },
        { width: 1024, height: 768 },
        { width: 390, height: 844 },
      ]) {
        await page.setViewportSize(viewport);
        await page.waitForFunction(
          `(({ viewBox, clientWidth }) => Math.abs(viewBox.baseVal.width - clientWidth) <= 1)(document.querySelector('[data-stage]'))`,
        );
        expect([viewport.width, await page.evaluate(OVERLAPS)]).toEqual([viewport.width, []]);
      }
    },
  );

  test('shows the message timeline without serious accessibility violations', { tags: 'slow' }, async () => {
    const { page } = await open(browser);
    await page.getByRole('button', { name: 'Its messages' }).press('Enter');
    await page.keyboard.press('Shift+ArrowRight');
    await page.getByText('vote for m2').first().waitFor();
    await page.evaluate(axe.source);
    const found = await page.evaluate(async () => {
      const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run([
        '.grid > section:first-child',
        '[aria-label="the whole run"]',
      ]);
      return violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
    });
    expect(found.map(({ id, nodes }) => [id, nodes.map(({ html }) => html.slice(0, 200))])).toEqual([]);
  });
});
