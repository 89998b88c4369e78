import { answerOrder } from '../tasks/thread.js';
import { PlugInCode } from './load.js';
import { decisionAgainstMajorities, type QuorumsOrder } from './majority-quorums.js';

/** The thread that `inspectQuorums` starts. */
answerOrder(({ files, variant, voters }: QuorumsOrder, watchdog) =>
  new PlugInCode(files).forOneRun(watchdog, (loaded) =>
    loaded
      .flatMap(({ kind, object }) =>
        kind === 'variant' && object.name === variant.name ? decisionAgainstMajorities(object, variant, voters) : [],
      )
      .at(0),
  ),
);
