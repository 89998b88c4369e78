/*
 * This folder has the three commands that help with writing a scenario, and run nothing. This file is `etcdsim lint`, which checks
 * scenario files.
 *
 * `etcdsim list` (action-list.ts) names what a scenario can use, and `etcdsim schema` (schema.ts) prints the JSON schema for
 * editors.
 */

import { newCommand } from '../../cli/command.ts';
import { EXIT, explain } from '../../cli/failure.ts';
import { printStderr } from '../../cli/output/output.ts';
import type { Session } from '../../cli/session.ts';

/** `etcdsim lint FILE...`: reports all errors in scenario files without running them. */
export const lintCommand = (session: Session) =>
  newCommand('lint')
    .description(
      'Validates scenario files without running them, and reports every error with its line, column and a hint.',
    )
    .argument('<file...>', 'paths, or names of built-in scenarios')
    .option(
      '--run-plug-ins',
      'also checks the names and options of plug-ins that the scenario names; this runs their code, with your privileges',
    )
    .addHelpText('after', '\nExample:\n  etcdsim lint my-cluster.yaml hello\n')
    .action(async (files, { runPlugIns = false }) => {
      const { loadScenario, readScenario } = await import('../../cli/scenario-file.ts');
      for (const file of files) {
        try {
          const source = readScenario(file);
          const { plugIns, scenario, warnings } = await loadScenario(source, {
            own: { runPlugIns },
            runsOnlyCells: true,
            isOnlyRead: true,
          });
          const { sweepSizeWarning } = await import('../../analysis/sweep/plan.ts');
          const { heapLimitBytes } = await import('../../host/memory.ts');
          const warning = sweepSizeWarning(scenario.sweep, scenario.sweep, heapLimitBytes());
          if (warning !== undefined) printStderr(`warning: ${source.shownAs}: ${warning}`);
          printStderr(
            `${source.shownAs}: ${warnings.length > 0 || warning !== undefined ? 'valid, with warnings' : 'fine'}`,
          );
          if (plugIns.length > 0 && !runPlugIns) {
            printStderr(
              `The names and options of its plug-ins were not checked: --run-plug-ins does that, and runs their code.`,
            );
          }
        } catch (error) {
          const { text, exitCode } = explain(error);
          if (exitCode !== EXIT.badInput) throw error;
          printStderr(text);
          session.setExitCode(EXIT.badInput);
        }
      }
    });
