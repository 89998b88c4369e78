/** For some malformed input, the YAML parser's time grows with the square of the size: a larger file could take minutes. */
export const MAX_SCENARIO_BYTES = 256 * 1024;

/**
 * Decodes UTF-8, or UTF-16 as Windows' programs write it, PowerShell 5 among them. Leaves out a byte-order mark.
 *
 * @returns the text, with U+FFFD for bytes that are neither
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** Detects the encoding. Our inputs begin with two ASCII characters, so zero bytes reveal UTF-16 without a byte-order mark. */
export function encodingOf([first, second, third, fourth]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  if (first && second === 0 && third && fourth === 0) return 'utf-16le';
  return first === 0 && second && third === 0 && fourth ? 'utf-16be' : 'utf-8';
}
