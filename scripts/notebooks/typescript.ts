import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { type CellOutput, codeCells, type Notebook } from './format.ts';

const MARK = '--- end of cell ---';

/** Runs the code cells without Jupyter, one after another in one program. @returns the outputs of each cell */
export function typeScriptOutputs(notebook: Notebook, folder: string): CellOutput[][] {
  const code = codeCells(notebook);
  const source = code.map((cell) => `${cell.source.join('')}\nconsole.log(${JSON.stringify(MARK)});`).join('\n');
  const compilerOptions = { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.ES2022 };
  const temporary = mkdtempSync(join(tmpdir(), 'etcdsim-notebook-'));
  try {
    const program = join(temporary, 'cells.mjs');
    writeFileSync(program, ts.transpileModule(source, { compilerOptions }).outputText);
    const printed = execFileSync(process.execPath, [program], { cwd: folder, encoding: 'utf8', timeout: 600_000 });
    return printed
      .split(`${MARK}\n`)
      .slice(0, -1)
      .map((text) => (text === '' ? [] : [{ name: 'stdout', output_type: 'stream', text: text.split(/(?<=\n)/) }]));
  } finally {
    rmSync(temporary, { recursive: true });
  }
}
