// npm run screenshots: captures the playground screenshots and recordings that README.md shows. It needs Chromium.

import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type Browser, chromium } from 'playwright-core';
import { pathOf } from './optional-programs.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const executablePath = pathOf('chromium');
if (executablePath === undefined) {
  console.error('no Chromium found; set ETCDSIM_CHROMIUM to its path');
  process.exit(2);
}

const PAGE = String(pathToFileURL(`${ROOT}dist/playground/index.html`));
const MOST_GIF_BYTES = 2_000_000;
const FRAME_MS = 50;
/** The recorded steps of the first lesson: the key that opens each step, and how long its last frame is shown, in ms. */
const FIRST_STEP = 2;
const STEPS: readonly (readonly [key: string, stayMs: number])[] = [
  ['ArrowRight', 600],
  ['ArrowRight', 1300],
  ['ArrowRight', 2600],
  ['2', 1000],
  ['ArrowRight', 1300],
  ['ArrowRight', 1100],
  ['ArrowRight', 3000],
];

type ColorScheme = 'light' | 'dark';

interface Frame {
  /** In base64. */
  readonly png: string;
  /** How long the frame is shown, in ms. */
  readonly delay: number;
}

async function picture(browser: Browser, colorScheme: ColorScheme): Promise<void> {
  const page = await browser.newPage({ viewport: { width: 1440, height: 960 }, colorScheme, deviceScaleFactor: 1.5 });
  await page.goto(PAGE);
  page.setDefaultTimeout(180_000);
  // The text about the background runs is the last to appear.
  await page.getByText(/in\stwenty\sruns/).waitFor();
  await page.getByText(/, 20\spairs/).waitFor();
  await page.getByRole('button', { name: 'next election' }).click();
  await page.screenshot({ path: `${ROOT}docs/images/playground-${colorScheme}.png` });
  await page.close();
}

/** Captures the election story. The script advances the page's clock, so the frames are the same on a slow machine. */
async function framesOfStory(browser: Browser, colorScheme: ColorScheme): Promise<Frame[]> {
  const page = await browser.newPage({ viewport: { width: 880, height: 560 }, colorScheme, deviceScaleFactor: 1.25 });
  page.setDefaultTimeout(180_000);
  await page.clock.install();
  await page.goto(`${PAGE}#/story/lessons/election/${FIRST_STEP}`);
  await page.getByText('still there').waitFor();
  await page.getByRole('button', { name: /^Play/ }).waitFor();
  // Hide the buttons and enlarge the text, because the recording is displayed at a reduced size.
  await page.addStyleTag({
    content: '#app .story { font-size: 27px } #app .story nav { display: none } #app .story .words { height: 4.7em }',
  });
  await page.clock.pauseAt(await page.evaluate(() => Date.now() + 60_000));
  const isPlaying = async (): Promise<boolean> => (await page.locator('.story nav').textContent())!.includes('Pause');
  const frames: Frame[] = [];
  for (const [i, [key, stayMs]] of STEPS.entries()) {
    await page.keyboard.press(key);
    await page
      .locator('.story nav')
      .getByText(`${FIRST_STEP + i + 1} of `)
      .waitFor({ state: 'attached' });
    for (let plays = true; plays; await page.clock.runFor(FRAME_MS)) {
      plays = await isPlaying();
      const png = await page.screenshot({ animations: 'disabled' });
      frames.push({ png: png.toString('base64'), delay: plays ? FRAME_MS : stayMs });
    }
  }
  await page.close();
  return frames;
}

interface ImageSize {
  readonly width: number;
  readonly height: number;
}

interface Pixels extends ImageSize {
  readonly data: Uint8ClampedArray<ArrayBuffer>;
}

// The globals that `gifOf` finds in the browser. A reference to the DOM's types would make them visible to all of src/ too.
declare function createImageBitmap(image: Blob): Promise<ImageSize>;
declare class OffscreenCanvas {
  constructor(width: number, height: number);
  getContext(kind: '2d'): {
    drawImage(image: ImageSize, x: number, y: number): void;
    getImageData(x: number, y: number, width: number, height: number): Pixels;
  };
}
/** The package gifenc, which `recording` adds to the page. */
declare const exports: {
  quantize(rgba: Uint8Array, maxColors: number): number[][];
  applyPalette(rgba: Uint8ClampedArray, palette: number[][]): Uint8Array;
  GIFEncoder(): {
    writeFrame(indexes: Uint8Array, width: number, height: number, options: object): void;
    finish(): void;
    bytes(): Uint8Array;
  };
};

/** Runs in the browser, which can read PNG. Each frame holds only the pixels that have changed. */
async function gifOf(frames: readonly Frame[]): Promise<string> {
  const { GIFEncoder, quantize, applyPalette } = exports;
  const pixelsOf = async ({ png }: Frame): Promise<Pixels> => {
    const image = await createImageBitmap(new Blob([Uint8Array.from(atob(png), (letter) => letter.charCodeAt(0))]));
    const context = new OffscreenCanvas(image.width, image.height).getContext('2d');
    context.drawImage(image, 0, 0);
    return context.getImageData(0, 0, image.width, image.height);
  };
  const stills = await Promise.all(frames.filter(({ delay }) => delay > frames[0]!.delay).map(pixelsOf));
  const colors = quantize(new Uint8Array(await new Blob(stills.map(({ data }) => data)).arrayBuffer()), 255);
  const gif = GIFEncoder();
  let before: Uint32Array | undefined;
  for (const frame of frames) {
    const { data, width, height } = await pixelsOf(frame);
    const indexes = applyPalette(data, colors);
    const pixels = new Uint32Array(data.buffer);
    if (before !== undefined)
      for (let i = 0; i < pixels.length; i++) if (pixels[i] === before[i]) indexes[i] = colors.length;
    const first =
      before === undefined
        ? { palette: [...colors, [0, 0, 0]] }
        : { transparent: true, transparentIndex: colors.length };
    gif.writeFrame(indexes, width, height, { ...first, delay: frame.delay, dispose: 1 });
    before = pixels;
  }
  gif.finish();
  return Array.from(gif.bytes(), (byte) => String.fromCharCode(byte)).join('');
}

async function recording(browser: Browser, colorScheme: ColorScheme): Promise<void> {
  const frames = await framesOfStory(browser, colorScheme);
  const page = await browser.newPage();
  const encoder = readFileSync(createRequire(import.meta.url).resolve('gifenc'), 'utf8');
  await page.addScriptTag({ content: `var exports = {};\n${encoder}` });
  const gif = Buffer.from(await page.evaluate(gifOf, frames), 'latin1');
  await page.close();
  if (gif.length > MOST_GIF_BYTES) throw new Error(`the recording has ${gif.length} bytes, too many for a README`);
  writeFileSync(`${ROOT}docs/images/election-${colorScheme}.gif`, gif);
}

const browser = await chromium.launch({ executablePath, args: ['--no-sandbox', '--disable-gpu'] });
try {
  for (const take of [recording, picture]) {
    for (const colorScheme of ['light', 'dark'] as const) await take(browser, colorScheme);
  }
} finally {
  await browser.close();
}
