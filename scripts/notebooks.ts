// Executes the notebooks, and optionally saves their output in them.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type CellOutput, codeCells, type Notebook } from './notebooks/format.ts';
import { pythonOutputs } from './notebooks/python.ts';
import { typeScriptOutputs } from './notebooks/typescript.ts';
import { pathOf } from './optional-programs.ts';

const FOLDER = fileURLToPath(new URL('../notebooks/', import.meta.url));

export function notebooks(): string[] {
  return readdirSync(FOLDER)
    .filter((file) => file.endsWith('.ipynb'))
    .sort();
}

export function readNotebook(file: string): Notebook {
  return JSON.parse(readFileSync(join(FOLDER, file), 'utf8'));
}

/** The optional programs that a notebook needs. */
export function programsFor(notebook: Notebook): string[] {
  return languageOf(notebook) === 'typescript' ? [] : ['jupyter'];
}

/** Executes a notebook and returns each code cell's output in notebook format. */
export function outputsOf(file: string): CellOutput[][] {
  const notebook = readNotebook(file);
  return languageOf(notebook) === 'typescript'
    ? typeScriptOutputs(notebook, FOLDER)
    : pythonOutputs(join(FOLDER, file));
}

/** Executes all notebooks and saves their output. */
export function refresh(): void {
  for (const file of notebooks()) {
    const notebook = readNotebook(file);
    if (!programsFor(notebook).every(pathOf)) {
      console.log(`notebooks/${file}: left as it is, because Jupyter is not installed (notebooks/README.md)`);
      continue;
    }
    const outputs = outputsOf(file);
    codeCells(notebook).forEach((cell, i) => {
      Object.assign(cell, { execution_count: i + 1, outputs: outputs[i] });
    });
    writeFileSync(join(FOLDER, file), `${JSON.stringify(notebook, null, 1)}\n`);
  }
}

function languageOf({ metadata }: Notebook): string {
  return metadata.kernelspec.language;
}
