import { positiveCount } from '../../cli/arguments.ts';
import { newCommand } from '../../cli/command.ts';
import { PRIVILEGES_WARNING } from '../../cli/options.ts';
import { reportOption } from '../../cli/output/report-file.ts';

/** `etcdsim replay FILE`: runs a counterexample again. */
export const replayCommand = () =>
  newCommand('replay')
    .description('Replays a counterexample of "etcdsim check" or of a property test to reproduce its violation.')
    .argument('<file>', 'a counterexample (example: counterexamples/commits-older-terms.json)')
    .option(
      '--variant <file>',
      `runs the schedule on this variant instead of the recorded one, to try a fix (${PRIVILEGES_WARNING}; example: --variant ./mine.js)`,
    )
    .option(
      '--invariant <file>',
      'also checks this invariant plug-in, in place of a recorded one with the same name; a counterexample from a test needs it; can be repeated (example: --invariant ./order.js)',
      (name, earlier: string[] | undefined) => [...(earlier ?? []), name],
    )
    .option(
      '--fixed',
      'runs the counterexample as a regression test, on the current code and without its mutant; tries further seeds, and a short search for a variant; exits with 0 if nothing is violated, or with 2 if the file no longer tests for the bug',
    )
    .option(
      '--raft <program>',
      'confirms a Raft core counterexample on the real etcd-io/raft, using the program built from driver/raft (example: --raft ./etcdsim-raft)',
    )
    .option(
      '--safety-only',
      'with --raft: checks the library itself instead of comparing it with the simulator; add --fixed to confirm a fix in the library',
    )
    .option(
      '--waive <property>',
      'does not check this property; use it if the original search waived the property too; can be repeated (example: --waive election-quorum)',
      (name, earlier: string[] | undefined) => [...(earlier ?? []), name],
    )
    .option(
      '--fail-if-slow',
      'treats a slow recovery as a violation; a counterexample of "check --fail-if-slow" does not need this option',
    )
    .option(
      '--jobs <n>',
      'number of parallel runs in the short search, which does not affect the result; default: 1 (example: --jobs 2)',
      positiveCount,
    )
    .option(
      '--out <folder>',
      'also writes the counterexample, its diagrams and its ShiViz log to this folder; a violation from the short search is always written, by default to counterexamples',
    )
    .addOption(reportOption('the violation, explained and replayable'))
    .addHelpText(
      'after',
      '\nExamples:\n  etcdsim replay counterexamples/commits-older-terms.json\n  etcdsim replay counterexamples/commits-older-terms.json --report bug.html\n  etcdsim replay counterexamples/commits-older-terms.json --fixed\n',
    );
