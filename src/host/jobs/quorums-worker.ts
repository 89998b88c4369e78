import { PlugInCode } from '../plug-ins/load.ts';
import { jobHandler } from './job.ts';
import { findNonMajorityDecision, type QuorumsJob } from './majority-quorums.ts';

/**
 * The worker of `inspectQuorums`. It loads the plug-in files, finds the chosen variant (a plug-in that changes Raft's decisions),
 * and returns the name of a decision whose quorums are not plain majorities, if there is one.
 */
export default jobHandler(({ files, variant, voters }: QuorumsJob, { watchdog }) =>
  new PlugInCode(files).forOneRun(watchdog, (loaded) =>
    loaded
      .flatMap(({ kind, object }) =>
        kind === 'variant' && object.name === variant.name ? findNonMajorityDecision(object, variant, voters) : [],
      )
      .at(0),
  ),
);
