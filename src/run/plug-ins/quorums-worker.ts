import { jobHandler } from '../jobs/job.js';
import { PlugInCode } from './load.js';
import { decisionAgainstMajorities, type QuorumsJob } from './majority-quorums.js';

/** The thread that `inspectQuorums` starts. */
export default jobHandler(({ files, variant, voters }: QuorumsJob, { watchdog }) =>
  new PlugInCode(files).forOneRun(watchdog, (loaded) =>
    loaded
      .flatMap(({ kind, object }) =>
        kind === 'variant' && object.name === variant.name ? decisionAgainstMajorities(object, variant, voters) : [],
      )
      .at(0),
  ),
);
