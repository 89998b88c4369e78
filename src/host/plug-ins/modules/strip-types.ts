/* Turns a TypeScript plug-in into JavaScript, with Node's own type stripping. */

import module from 'node:module';

// Node 20 has neither of these, nor their types.
const { typescript } = process.features as { readonly typescript?: 'strip' | 'transform' | false };
const { stripTypeScriptTypes } = module as { stripTypeScriptTypes?: (text: string, options: object) => string };

/** Whether this Node loads TypeScript files by itself, without a loader such as tsx. */
export const NODE_LOADS_TYPESCRIPT: boolean = Boolean(typescript);

/** @returns undefined if this Node cannot strip types */
export function withoutTypes(code: string): string | undefined {
  // The function warns that it is experimental, although Node does the same without a warning when it loads the file.
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes?.(code, { mode: typescript || 'strip' });
  } finally {
    process.emitWarning = emitWarning;
  }
}
