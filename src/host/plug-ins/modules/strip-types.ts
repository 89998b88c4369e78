/* Turns a TypeScript plug-in into JavaScript, with Node's own type stripping. */

import { stripTypeScriptTypes } from 'node:module';

export function withoutTypes(code: string): string {
  // The function warns that it is experimental, although Node does the same without a warning when it loads the file.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(code);
  } finally {
    process.emitWarning = emitWarning;
  }
}
