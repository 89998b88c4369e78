import { sum } from 'd3-array';
import type { Observations } from '../../../model/observations.js';
import { metricsPage } from '../../../report/open-metrics.js';
import { answerOrder, type RunOutput, type SimulationTask, simulate } from '../../../run/index.js';
import { HandlingTimes } from './handling-times.js';
import type { TwinAnswer } from './run-in-worker.js';

/** The CPU time of the run alone, and handling times that include the wait for the CPU. */
const MEASURED_HERE = /^(?:process_cpu_seconds_total|grpc_server_handling_seconds)/;

/** The worker of `run-in-worker.ts`. */
answerOrder<SimulationTask, TwinAnswer>((order, pulse) => simulate(order, { about: ['twin'], observe }, pulse));

function observe(observations: Observations): (output: RunOutput) => TwinAnswer {
  const times = new HandlingTimes(observations);
  return ({ result, registries }) => {
    const batches = registries.map(({ member }) => result.metrics[`entries_per_fsync_${member}`]?.value ?? 1);
    return {
      // Every member writes every entry.
      entriesPerFsync: batches.length / sum(batches, (batch) => 1 / batch),
      seconds: result.metrics['virtual_time']!.value,
      pages: Object.fromEntries(
        registries.map(({ member, registry }) => {
          const page = metricsPage(registry).filter((line) => !MEASURED_HERE.test(line));
          const cpu = `process_cpu_seconds_total ${result.metrics[`cpu_${member}`]?.value ?? 0}`;
          return [member, [...page, cpu, ...times.linesOf(member)].join('\n')];
        }),
      ),
    };
  };
}
