/*
 * Records the *stage*, the page's SVG drawing of the cluster, as an animated GIF. For each frame, it moves the player,
 * clones the SVG, adds a caption, and rasterises the result on a canvas.
 */
import { applyPalette, GIFEncoder, quantize } from 'gifenc';
import { nextTick } from 'vue';
import { player } from '../player.ts';
import { runStory, timeText } from '../shown-run.ts';
import { speedText } from '../stage/pace.ts';

const FRAMES_PER_SEC = 20;
/** Pixels of the animation per pixel of the page. */
const SCALE = 1.5;
const MARGIN_PX = 24;
const CAPTION_PX = 30;
/** Few enough for a small file, and enough for smooth edges. */
const MAX_COLORS = 64;
const SVG = 'http://www.w3.org/2000/svg';

/**
 * Plays the run from the cursor on, as it stands on the page, and draws it as an animated GIF for a slide.
 *
 * @param lengthSec how long the animation lasts
 * @param progress receives the completed fraction
 */
export async function animationOf(lengthSec: number, progress: (share: number) => void): Promise<Blob> {
  const stage = document.querySelector<SVGSVGElement>('[data-stage]')!;
  const { width, height } = stage.getBoundingClientRect();
  const canvas = document.createElement('canvas');
  canvas.width = Math.round((width + 2 * MARGIN_PX) * SCALE);
  canvas.height = Math.round((height + 2 * MARGIN_PX + CAPTION_PX) * SCALE);
  const context = canvas.getContext('2d', { willReadFrequently: true })!;
  const style = styleOfPage();
  const gif = GIFEncoder();
  const frames = lengthSec * FRAMES_PER_SEC;
  const beginUs = player.nowUs.value;
  player.isPlaying.value = false;
  let atUs = beginUs;
  for (let frame = 0; frame < frames; frame++) {
    player.seek(atUs);
    await nextTick();
    const image = new Image();
    image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(frameSvg(stage, { width, height, style }))}`;
    await image.decode();
    context.drawImage(image, 0, 0, canvas.width, canvas.height);
    const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
    const palette = quantize(data, MAX_COLORS);
    gif.writeFrame(applyPalette(data, palette), canvas.width, canvas.height, { palette, delay: 1000 / FRAMES_PER_SEC });
    progress((frame + 1) / frames);
    atUs += (player.speed.value * 1e6) / FRAMES_PER_SEC;
  }
  gif.finish();
  player.seek(beginUs);
  return new Blob([gif.bytes()], { type: 'image/gif' });
}

interface FrameOptions {
  readonly width: number;
  readonly height: number;
  readonly style: string;
}

/** The stage as a self-contained SVG document, with a caption of the time, the latest event and the playback speed. */
function frameSvg(stage: SVGSVGElement, { width, height, style }: FrameOptions): string {
  const picture = stage.cloneNode(true) as SVGSVGElement;
  const [fullWidth, fullHeight] = [width + 2 * MARGIN_PX, height + 2 * MARGIN_PX + CAPTION_PX];
  picture.setAttribute('xmlns', SVG);
  picture.setAttribute('data-theme', 'light');
  picture.setAttribute('viewBox', `${-MARGIN_PX} ${-MARGIN_PX - CAPTION_PX} ${fullWidth} ${fullHeight}`);
  picture.setAttribute('width', String(fullWidth * SCALE));
  picture.setAttribute('height', String(fullHeight * SCALE));
  picture.setAttribute('style', "color-scheme: light; font-family: 'Inter Variable', sans-serif");
  const rules = document.createElementNS(SVG, 'style');
  rules.textContent = style;
  const background = document.createElementNS(SVG, 'rect');
  for (const [name, value] of Object.entries({
    x: -MARGIN_PX,
    y: -MARGIN_PX - CAPTION_PX,
    width: fullWidth,
    height: fullHeight,
    style: 'fill: var(--card)',
  })) {
    background.setAttribute(name, String(value));
  }
  const happening = runStory.value.findLast(({ atUs }) => atUs <= player.nowUs.value)?.text ?? '';
  const time = captionText(timeText(player.nowSec.value), 'x: 0; fill: var(--soft)');
  const event = captionText(happening, 'fill: var(--ink); font-weight: 600');
  event.setAttribute('x', '66');
  const speed = captionText(speedText(player.speed.value), 'fill: var(--soft); text-anchor: end');
  speed.setAttribute('x', String(width));
  picture.prepend(rules, background, time, event, speed);
  return new XMLSerializer().serializeToString(picture);
}

function captionText(content: string, style: string): SVGTextElement {
  const text = document.createElementNS(SVG, 'text');
  text.setAttribute('y', String(-CAPTION_PX + 4));
  text.setAttribute('style', `font-size: 14px; ${style}`);
  text.textContent = content;
  return text;
}

/** All CSS rules of the page, without the font faces for non-Latin scripts. */
function styleOfPage(): string {
  const rules = [...document.styleSheets].flatMap((sheet) => [...sheet.cssRules]);
  return rules
    .filter((rule) => !(rule instanceof CSSFontFaceRule) || /U\+0+-0*FF/i.test(rule.cssText))
    .map(({ cssText }) => cssText)
    .join('\n');
}
