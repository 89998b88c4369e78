import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Holds invalid scenario files, each next to a file with its expected error messages. */
export const BAD_FOLDER = fileURLToPath(new URL('./bad/', import.meta.url));

export interface BadFile {
  /** The file name, such as `unknown-key.yaml`. */
  readonly file: string;
  readonly path: string;
  readonly bytes: Uint8Array;
  /** The path of the file with the expected messages. */
  readonly expected: string;
}

export const BAD_FILES: readonly BadFile[] = readdirSync(BAD_FOLDER)
  .filter((file) => file.endsWith('.yaml'))
  .sort()
  .map((file) => ({
    file,
    path: `${BAD_FOLDER}${file}`,
    bytes: readFileSync(`${BAD_FOLDER}${file}`),
    expected: `${BAD_FOLDER}${file.replace(/\.yaml$/, '.expected')}`,
  }));
