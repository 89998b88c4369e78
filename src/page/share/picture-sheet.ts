/*
 * Lays out the shareable image of a run on a canvas. The question and its answer are on top. Below them, the left column
 * has the drawing of the cluster (the *stage*), the scenario and a credit line; the right column has events or metrics,
 * and a QR code of the link.
 * Lengths are in layout units: the sheet is `WIDTH` units wide, and each unit is `scale` pixels.
 */
import { encode } from 'uqr';
import { COLORS } from '../../report/figures/colors.ts';
import { unbroken } from '../../words/number.ts';
import { timeText } from '../shown-run.ts';

/** The content of a shared image, besides the cluster. */
export interface PictureWords {
  /** Empty if there is none. */
  readonly question: string;
  readonly answer: string;
  /** How sure the answer is; may be empty. */
  readonly range: string;
  readonly reason: string;
  readonly scenario: string;
  readonly events: readonly { readonly atSec: number; readonly text: string }[];
  /** Key metrics. They are left out if the right column has both events and a QR code. */
  readonly metrics: readonly { readonly label: string; readonly text: string }[];
  /** The URL of the run; undefined if other people could not open it. */
  readonly link: string | undefined;
  readonly version: string;
}

/** The size of the cluster's drawing. */
export const STAGE = { width: 660, height: 340 } as const;
/** Labels of the cluster may reach this far beyond its size. */
export const BLEED = 16;
const WIDTH = 1200;
const MARGIN = 48;
const RIGHT_X = MARGIN + STAGE.width + 44;
/** Longer links would need a QR code that no phone reads from a screen. */
const MAX_QR_LINK_LENGTH = 1000;
const MAX_PRINTED_LINK_LENGTH = 90;

interface TextStyle {
  readonly size: number;
  readonly weight?: number;
  readonly color: 'ink' | 'soft';
}

const QUESTION: TextStyle = { size: 24, weight: 500, color: 'soft' };
const ANSWER: TextStyle = { size: 50, weight: 600, color: 'ink' };
const REASON: TextStyle = { size: 19, color: 'soft' };
const EVENT: TextStyle = { size: 17, color: 'ink' };
const NOTE: TextStyle = { size: 15, color: 'soft' };

/** Where a text goes: its upper left corner, and the width of its lines. */
interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** The canvas of the image. `draw` repaints it for each frame. */
export class PictureSheet {
  readonly canvas = document.createElement('canvas');
  private readonly context = this.canvas.getContext('2d', { willReadFrequently: true })!;
  private readonly words: PictureWords;
  private readonly scale: number;
  /** The QR code's modules by row, true for dark; empty if there is no QR code. */
  private readonly qrCode: readonly (readonly boolean[])[];

  /** @param scale pixels per unit; a whole number keeps the QR code sharp */
  constructor(words: PictureWords, scale: number) {
    this.words = words;
    this.scale = scale;
    const { link } = words;
    this.qrCode =
      link === undefined || link.length > MAX_QR_LINK_LENGTH ? [] : encode(link, { ecc: 'L', border: 0 }).data;
    this.canvas.width = WIDTH * scale;
    // The height depends on how the text wraps, so a first drawing measures it.
    this.canvas.height = Math.ceil(this.draw(0)) * scale;
  }

  get pixels(): Uint8ClampedArray {
    return this.context.getImageData(0, 0, this.canvas.width, this.canvas.height).data;
  }

  /** Draws the image for one moment of the run. @returns the height that the image needs */
  draw(nowSec: number, stage?: CanvasImageSource): number {
    const { context, canvas, scale, words } = this;
    context.setTransform(scale, 0, 0, scale, 0, 0);
    context.fillStyle = COLORS.card.light;
    context.fillRect(0, 0, WIDTH, canvas.height);

    // The heading, with a rule below it.
    const whole = { x: MARGIN, width: WIDTH - 2 * MARGIN };
    let y = this.write(words.question, QUESTION, { ...whole, y: MARGIN - 12 });
    y = this.write(words.answer, ANSWER, { ...whole, y });
    y = this.write(words.range, REASON, { ...whole, y });
    y = this.write(words.reason, REASON, { ...whole, y: y + 2 }) + 18;
    context.fillStyle = COLORS.line.light;
    context.fillRect(MARGIN, y, whole.width, 1);

    // The two columns.
    const top = y + 20;
    const left = { x: MARGIN, width: STAGE.width };
    if (stage !== undefined)
      context.drawImage(stage, MARGIN - BLEED, top - BLEED, STAGE.width + 2 * BLEED, STAGE.height + 2 * BLEED);
    this.write(timeText(nowSec), { ...EVENT, weight: 600 }, { ...left, y: top });
    let rightBottom = this.drawEvents(nowSec, top);
    if (words.events.length === 0) rightBottom = this.drawMetrics(top);
    else if (this.qrCode.length === 0) rightBottom = this.drawMetrics(rightBottom + 20);
    y = this.write(words.scenario, NOTE, { ...left, y: top + STAGE.height + 18 });
    y = this.write(this.creditLine, { ...NOTE, color: 'ink', weight: 600 }, { ...left, y: y + 8 });

    // The QR code, in the bottom right corner.
    const moduleSize = Math.max(2, Math.min(4, Math.floor(230 / this.qrCode.length)));
    const qrSize = this.qrCode.length * moduleSize;
    const bottom = Math.ceil(Math.max(y, rightBottom + 20 + qrSize));
    context.fillStyle = COLORS.ink.light;
    for (const [row, cells] of this.qrCode.entries()) {
      for (const [column, isDark] of cells.entries()) {
        if (isDark)
          context.fillRect(
            WIDTH - MARGIN - qrSize + column * moduleSize,
            bottom - qrSize + row * moduleSize,
            moduleSize,
            moduleSize,
          );
      }
    }
    return bottom + MARGIN - 12;
  }

  private get creditLine(): string {
    const { link, version } = this.words;
    const made = `Simulated with etcdsim ${version}`;
    if (link === undefined) return `${made}.`;
    if (link.length <= MAX_PRINTED_LINK_LENGTH) return `${made}. Try it: ${link}`;
    const page = link.replace(/#.*/, '');
    return this.qrCode.length === 0 ? `${made}: ${page}` : `${made}. The code opens this run at ${page}`;
  }

  /** Lists the events: past ones in black, the latest with a marker, and future ones in grey. @returns the y below the list */
  private drawEvents(nowSec: number, top: number): number {
    const { events } = this.words;
    const column = { x: RIGHT_X + 84, width: WIDTH - MARGIN - RIGHT_X - 84 };
    let y = top;
    for (const [i, { atSec, text }] of events.entries()) {
      const isLatest = i === events.findLastIndex((event) => event.atSec <= nowSec);
      if (isLatest) {
        this.context.fillStyle = COLORS.ink.light;
        this.context.fillRect(RIGHT_X - 14, y + 3, 3, 18);
      }
      this.write(timeText(atSec), { ...EVENT, color: 'soft' }, { x: RIGHT_X, width: 200, y });
      y = this.write(text, { ...EVENT, color: atSec <= nowSec ? 'ink' : 'soft' }, { ...column, y }) + 8;
    }
    return y;
  }

  /** Lists the metrics. @returns the y below the list */
  private drawMetrics(top: number): number {
    let y = top;
    for (const { label, text } of this.words.metrics) {
      this.write(text, { ...EVENT, weight: 600 }, { x: WIDTH - MARGIN - 110, width: 110, y });
      y = this.write(label, { ...EVENT, color: 'soft' }, { x: RIGHT_X, width: WIDTH - MARGIN - RIGHT_X - 126, y }) + 8;
    }
    return y;
  }

  /** Draws text with word wrapping. @returns the y below its last line */
  private write(text: string, { size, weight = 400, color }: TextStyle, { x, y, width }: Box): number {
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
    const lineHeight = Math.round(size * (size > 30 ? 1.25 : 1.42));
    for (const [i, line] of lines.entries()) context.fillText(line, x, y + size + i * lineHeight, width);
    return y + lines.length * lineHeight;
  }
}
