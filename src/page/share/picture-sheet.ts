import { encode } from 'uqr';
import { COLORS } from '../../report/colors.js';
import { unbroken } from '../../words/number.js';

/** The content of a shared image, besides the cluster. */
export interface PictureWords {
  /** Empty if there is none. */
  readonly question: string;
  readonly answer: string;
  /** How sure the answer is; may be empty. */
  readonly range: string;
  readonly reason: string;
  readonly scenario: string;
  readonly events: readonly { readonly atS: number; readonly text: string }[];
  /** They stand where events and link leave room. */
  readonly figures: readonly { readonly label: string; readonly text: string }[];
  /** Undefined if there is none that others could open. */
  readonly link: string | undefined;
  readonly version: string;
}

/** In the units of the sheet. */
export const STAGE = { width: 660, height: 340 } as const;
/** Labels of the cluster may reach this far beyond its size. */
export const BLEED = 16;
const WIDTH = 1200;
const EDGE = 48;
const RIGHT = EDGE + STAGE.width + 44;
/** Longer links would need a code that no phone reads from a screen. */
const MAX_CODED = 1000;
const MAX_PRINTED = 90;

interface Type {
  readonly size: number;
  readonly weight?: number;
  readonly color: 'ink' | 'soft';
}

const QUESTION: Type = { size: 24, weight: 500, color: 'soft' };
const ANSWER: Type = { size: 50, weight: 600, color: 'ink' };
const REASON: Type = { size: 19, color: 'soft' };
const EVENT: Type = { size: 17, color: 'ink' };
const NOTE: Type = { size: 15, color: 'soft' };

/** Where a text goes: its upper left corner, and the width of its lines. */
interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** A picture to forward: question and answer on top, the cluster beside what happens, and below them scenario and link. */
export class PictureSheet {
  readonly canvas = document.createElement('canvas');
  private readonly context = this.canvas.getContext('2d', { willReadFrequently: true })!;
  private readonly words: PictureWords;
  private readonly scale: number;
  private readonly code: readonly (readonly boolean[])[];

  /** @param scale pixels per unit; a whole number keeps the code sharp */
  constructor(words: PictureWords, scale: number) {
    this.words = words;
    this.scale = scale;
    const { link } = words;
    this.code = link === undefined || link.length > MAX_CODED ? [] : encode(link, { ecc: 'L', border: 0 }).data;
    this.canvas.width = WIDTH * scale;
    // The words decide how high it is.
    this.canvas.height = Math.ceil(this.draw(0)) * scale;
  }

  get pixels(): Uint8ClampedArray {
    return this.context.getImageData(0, 0, this.canvas.width, this.canvas.height).data;
  }

  /** Draws one moment. @returns the height of it all */
  draw(nowS: number, stage?: CanvasImageSource): number {
    const { context, canvas, scale, words } = this;
    context.setTransform(scale, 0, 0, scale, 0, 0);
    context.fillStyle = COLORS.card.light;
    context.fillRect(0, 0, WIDTH, canvas.height);
    const whole = { x: EDGE, width: WIDTH - 2 * EDGE };
    let y = this.write(words.question, QUESTION, { ...whole, y: EDGE - 12 });
    y = this.write(words.answer, ANSWER, { ...whole, y });
    y = this.write(words.range, REASON, { ...whole, y });
    y = this.write(words.reason, REASON, { ...whole, y: y + 2 }) + 18;
    context.fillStyle = COLORS.line.light;
    context.fillRect(EDGE, y, whole.width, 1);
    const top = y + 20;
    const left = { x: EDGE, width: STAGE.width };
    if (stage !== undefined)
      context.drawImage(stage, EDGE - BLEED, top - BLEED, STAGE.width + 2 * BLEED, STAGE.height + 2 * BLEED);
    this.write(`${nowS.toFixed(2)} s`, { ...EVENT, weight: 600 }, { ...left, y: top });
    let right = this.drawEvents(nowS, top);
    if (words.events.length === 0) right = this.drawFigures(top);
    else if (this.code.length === 0) right = this.drawFigures(right + 20);
    y = this.write(words.scenario, NOTE, { ...left, y: top + STAGE.height + 18 });
    y = this.write(this.source, { ...NOTE, color: 'ink', weight: 600 }, { ...left, y: y + 8 });
    const module = Math.max(2, Math.min(4, Math.floor(230 / this.code.length)));
    const side = this.code.length * module;
    const bottom = Math.ceil(Math.max(y, right + 20 + side));
    context.fillStyle = COLORS.ink.light;
    for (const [row, cells] of this.code.entries()) {
      for (const [column, isDark] of cells.entries()) {
        if (isDark)
          context.fillRect(WIDTH - EDGE - side + column * module, bottom - side + row * module, module, module);
      }
    }
    return bottom + EDGE - 12;
  }

  private get source(): string {
    const { link, version } = this.words;
    const made = `Simulated with etcdsim ${version}`;
    if (link === undefined) return `${made}.`;
    if (link.length <= MAX_PRINTED) return `${made}. Try it: ${link}`;
    const page = link.replace(/#.*/, '');
    return this.code.length === 0 ? `${made}: ${page}` : `${made}. The code opens this run at ${page}`;
  }

  /** What has happened is black, and the newest of it has a mark. @returns where it ends */
  private drawEvents(nowS: number, top: number): number {
    const { events } = this.words;
    const column = { x: RIGHT + 84, width: WIDTH - EDGE - RIGHT - 84 };
    let y = top;
    for (const [i, { atS, text }] of events.entries()) {
      const isPresent = i === events.findLastIndex((event) => event.atS <= nowS);
      if (isPresent) {
        this.context.fillStyle = COLORS.ink.light;
        this.context.fillRect(RIGHT - 14, y + 3, 3, 18);
      }
      this.write(`${atS.toFixed(2)} s`, { ...EVENT, color: 'soft' }, { x: RIGHT, width: 200, y });
      y = this.write(text, { ...EVENT, color: atS <= nowS ? 'ink' : 'soft' }, { ...column, y }) + 8;
    }
    return y;
  }

  /** @returns where they end */
  private drawFigures(top: number): number {
    let y = top;
    for (const { label, text } of this.words.figures) {
      this.write(text, { ...EVENT, weight: 600 }, { x: WIDTH - EDGE - 110, width: 110, y });
      y = this.write(label, { ...EVENT, color: 'soft' }, { x: RIGHT, width: WIDTH - EDGE - RIGHT - 126, y }) + 8;
    }
    return y;
  }

  /** @returns where the text ends */
  private write(text: string, { size, weight = 400, color }: Type, { x, y, width }: Box): number {
    const { context } = this;
    context.font = `${weight} ${size}px "Inter Variable", system-ui, sans-serif`;
    context.letterSpacing = size > 30 ? '-1.4px' : '0px';
    context.fillStyle = COLORS[color].light;
    const lines: string[] = [];
    for (const word of unbroken(text).match(/[^ \n]+/g) ?? []) {
      const longer = `${lines.at(-1)} ${word}`;
      if (lines.length > 0 && context.measureText(longer).width <= width) lines[lines.length - 1] = longer;
      else lines.push(word);
    }
    const step = Math.round(size * (size > 30 ? 1.25 : 1.42));
    for (const [i, line] of lines.entries()) context.fillText(line, x, y + size + i * step, width);
    return y + lines.length * step;
  }
}
