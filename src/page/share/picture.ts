/*
 * Exports the current run as a PNG or an animated GIF to share. The image shows the *decisive seconds*, the excerpt of the
 * run that explains its result. For each frame, an off-screen *stage* (the SVG of the cluster) is copied onto the *sheet*,
 * a canvas that also has the texts and a QR code.
 */
import { applyPalette, GIFEncoder } from 'gifenc';
import { createApp, nextTick } from 'vue';
import { parse, stringify } from 'yaml';
import { captionOf } from '../../explain/sentence/comparison.ts';
import { plainText, sentenceOf } from '../../explain/sentence/sentence.ts';
import { COLORS } from '../../report/figures/colors.ts';
import { sentences } from '../../words/list.ts';
import { secondsAt } from '../charts/time.ts';
import StagePicture from '../cluster/stage-picture.vue';
import { hashOf, place } from '../navigation/place.ts';
import { player } from '../player.ts';
import { content } from '../report/content.ts';
import { session } from '../session.ts';
import { currentVerdict, keyMetrics, runStory, ways } from '../shown-run.ts';
import { currentAnswer, isAboutPairs } from '../verdict/more-runs.ts';
import { type DecisiveSeconds, decisiveSeconds, framesOf } from './decisive-seconds.ts';
import { packRun } from './link.ts';
import { linkReach, pageAddress } from './page-address.ts';
import { BLEED, PictureSheet, type PictureWords, STAGE } from './picture-sheet.ts';
import { askedQuestion, shownRun } from './question.ts';
import { isPrivate } from './reach.ts';
import { imageOf, pageRules, pngOf } from './svg-image.ts';

export type PictureFormat = 'gif' | 'png';

const FRAMES = 90;
const FRAME_MS = 80;
/** The last frame is held before the GIF loops. */
const LAST_FRAME_MS = 2500;

/**
 * Renders the image: one moment of the excerpt as a PNG, or all of it as a GIF.
 *
 * @param progress receives the completed fraction
 * @returns undefined if the scenario was changed meanwhile
 */
export async function pictureOf(format: PictureFormat, progress: (share: number) => void): Promise<Blob | undefined> {
  const run = session.run.value!;
  const nowUs = player.nowUs.value;
  const excerpt = decisiveSeconds(run, { story: runStory.value, travelUs: ways.value!.typicalUs, nowUs });
  const scale = format === 'png' ? 2 : 1;
  const sheet = new PictureSheet(await wordsOf(excerpt), scale);
  player.isPlaying.value = false;
  const stage = await hiddenStage(scale);
  const draw = async (atUs: number): Promise<void> => {
    player.seek(atUs);
    await nextTick();
    sheet.draw(player.nowSec.value, await stage.image());
  };
  try {
    if (format === 'png') {
      await draw(excerpt.stillUs);
      return await pngOf(sheet.canvas);
    }
    const gif = new Animation(sheet);
    for (const [frame, atUs] of framesOf(excerpt, FRAMES).entries()) {
      if (session.run.value !== run) return undefined;
      await draw(atUs);
      gif.add(frame === FRAMES - 1 ? LAST_FRAME_MS : FRAME_MS);
      progress((frame + 1) / FRAMES);
    }
    return gif.finish();
  } finally {
    stage.remove();
    player.seek(nowUs);
  }
}

async function wordsOf({ events, stopsUs }: DecisiveSeconds): Promise<PictureWords> {
  const { settings, recording } = session.run.value!;
  const other = session.pinned.value?.settings;
  const instead = other === undefined ? '' : captionOf(other, settings);
  const { answer, range, means } = currentAnswer.value;
  return {
    question: askedQuestion.value,
    answer,
    range,
    reason: sentences(
      means,
      isAboutPairs.value && currentVerdict.value!.isDifference ? 'In this run:' : '',
      currentVerdict.value!.reason,
      currentVerdict.value!.cause?.replace(/\n(- )?/g, ' '),
    ),
    scenario: `${plainText(sentenceOf(settings, { data: session.valid.value?.data }))}${instead && ` Compared with: ${instead}.`}`,
    events: events.map(({ atUs, text }) => ({ atSec: secondsAt(recording, atUs), text })),
    metrics: keyMetrics.value,
    link: await shortLink(secondsAt(recording, stopsUs[0]!)),
    version: __VERSION__,
  };
}

/** The shortest link, which gives the coarsest QR code. Undefined if it works only on this computer. */
async function shortLink(atS: number): Promise<string | undefined> {
  if (content !== undefined || isPrivate(linkReach.value)) return undefined;
  const shown = shownRun()!;
  const isUnchanged = place.value.kind !== 'run' && !('draft' in place.value) && shown.question === undefined;
  if (isUnchanged) return `${pageAddress.value}${hashOf(place.value)}`;
  const minified = (text: string): string => stringify({ ...parse(text), description: undefined, sweep: undefined });
  const packed = await packRun({
    ...shown,
    atS,
    hidesAnswer: false,
    text: minified(shown.text),
    pinned: shown.pinned && minified(shown.pinned),
  });
  return `${pageAddress.value}${hashOf({ kind: 'run', packed })}`;
}

/** Mounts an off-screen stage of a fixed size, so that the image depends neither on the screen nor on the current view. */
async function hiddenStage(scale: number): Promise<{ image(): Promise<HTMLImageElement>; remove(): void }> {
  const host = document.createElement('div');
  host.style.cssText = `position: fixed; top: 0; left: -9999px; width: ${STAGE.width}px; height: ${STAGE.height}px`;
  host.inert = true;
  document.body.append(host);
  const app = createApp(StagePicture, { fills: true });
  app.mount(host);
  // Wait one frame, until the stage has measured its size.
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const rules = document.createElementNS('http://www.w3.org/2000/svg', 'style');
  rules.textContent = pageRules();
  return {
    image() {
      const svg = host.querySelector('svg')!.cloneNode(true) as SVGSVGElement;
      const { width, height } = host.querySelector('svg')!.viewBox.baseVal;
      svg.setAttribute('viewBox', `${-BLEED} ${-BLEED} ${width + 2 * BLEED} ${height + 2 * BLEED}`);
      svg.setAttribute('width', String((STAGE.width + 2 * BLEED) * scale));
      svg.setAttribute('height', String((STAGE.height + 2 * BLEED) * scale));
      svg.setAttribute('data-theme', 'light');
      svg.setAttribute('style', "font-family: 'Inter Variable', sans-serif");
      svg.prepend(rules);
      return imageOf(new XMLSerializer().serializeToString(svg));
    },
    remove() {
      app.unmount();
      host.remove();
    },
  };
}

/** The transparent colour index, for pixels that are the same as in the previous frame. The palette leaves it free. */
const UNCHANGED = 255;
/** The GIF disposal method that leaves a frame in place beneath the next one. */
const KEEP = 1;

/** Steps from white to a colour, for smooth edges. */
const SHADES = 20;

/** White, and the colours of the page on white. */
const PALETTE: readonly (readonly number[])[] = [
  [255, 255, 255],
  ...Object.values(COLORS)
    .filter((color) => color !== COLORS.card)
    .map(({ light }) => [1, 3, 5].map((at) => Number.parseInt(light.slice(at, at + 2), 16)))
    .flatMap((rgb) =>
      Array.from({ length: SHADES }, (_, i) => rgb.map((part) => Math.round(255 - ((255 - part) * (i + 1)) / SHADES))),
    ),
];

/** A GIF of what a sheet shows, one moment after the other. Only what changes is stored. */
class Animation {
  private readonly gif = GIFEncoder();
  private readonly sheet: PictureSheet;
  private previousFrame: Uint8Array | undefined;

  constructor(sheet: PictureSheet) {
    this.sheet = sheet;
  }

  add(delay: number): void {
    const { previousFrame, sheet } = this;
    const colors = applyPalette(sheet.pixels, PALETTE);
    const { width, height } = sheet.canvas;
    if (previousFrame === undefined) {
      this.gif.writeFrame(colors, width, height, { palette: PALETTE, delay, dispose: KEEP });
    } else {
      const changes = colors.map((color, i) => (color === previousFrame[i] ? UNCHANGED : color));
      this.gif.writeFrame(changes, width, height, {
        delay,
        dispose: KEEP,
        transparent: true,
        transparentIndex: UNCHANGED,
      });
    }
    this.previousFrame = colors;
  }

  finish(): Blob {
    this.gif.finish();
    return new Blob([this.gif.bytes()], { type: 'image/gif' });
  }
}
