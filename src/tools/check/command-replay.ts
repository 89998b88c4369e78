import { newCommand } from '../../cli/command.js';
import { PRIVILEGES_WARNING } from '../../cli/options.js';
import { reportOption } from '../../cli/report-file.js';

/** `etcdsim replay FILE`: runs a counterexample again. */
export const replayCommand = () =>
  newCommand('replay')
    .description('Replays a counterexample of "etcdsim check" to reproduce its violation.')
    .argument('<file>', 'a counterexample (example: counterexamples/commits-older-terms.json)')
    .option(
      '--variant <file>',
      `runs the schedule on this variant instead of the recorded one, to try a fix (${PRIVILEGES_WARNING}; example: --variant ./mine.js)`,
    )
    .option(
      '--fixed',
      'runs it as a regression test: on the present code, without its mutant, with exit code 0 if nothing is violated, and 2 if the run no longer judges the recorded property',
    )
    .option(
      '--raft <program>',
      'confirms a counterexample of the Raft core on the real etcd-io/raft, in the program built from driver/raft (example: --raft ./etcdsim-raft)',
    )
    .option(
      '--safety-only',
      'with --raft: the library drives the run, and its own answers are judged; with --fixed, this confirms a fix in the library',
    )
    .option(
      '--waive <property>',
      'does not check this property, as in the search that found the counterexample; can be repeated (example: --waive election-quorum)',
      (name, earlier: string[] | undefined) => [...(earlier ?? []), name],
    )
    .option('--out <folder>', 'also writes the counterexample, its diagrams and its ShiViz log to this folder')
    .addOption(reportOption('the violation, explained and replayable'))
    .addHelpText(
      'after',
      '\nExamples:\n  etcdsim replay counterexamples/commits-older-terms.json\n  etcdsim replay counterexamples/commits-older-terms.json --report bug.html\n  etcdsim replay counterexamples/commits-older-terms.json --fixed\n',
    );
