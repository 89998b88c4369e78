/** The version of etcdsim that the page was built from. */
declare const __VERSION__: string;
/** The version together with the git commit. */
declare const __BUILD__: string;
/** How close this version comes to measurements. */
declare const __ACCURACY__: import('./accuracy/accuracy.ts').Accuracy;
/** Where the documentation is: an address or a relative path that ends in a slash. */
declare const __DOCS__: string;

/** The part of gifenc that the page uses; the package has no types. */
declare module 'gifenc' {
  type Palette = readonly (readonly number[])[];
  interface Encoder {
    writeFrame(
      index: Uint8Array,
      width: number,
      height: number,
      options: {
        /** Only the first frame needs a palette. */
        readonly palette?: Palette;
        readonly delay: number;
        readonly dispose?: number;
        readonly transparent?: boolean;
        readonly transparentIndex?: number;
      },
    ): void;
    finish(): void;
    bytes(): Uint8Array<ArrayBuffer>;
  }
  export function GIFEncoder(): Encoder;
  export function quantize(rgba: Uint8ClampedArray, maxColors: number): Palette;
  export function applyPalette(rgba: Uint8ClampedArray, palette: Palette): Uint8Array;
}
