import { workload } from './workload.ts';

export const idle = workload({
  kind: 'idle',
  summary: 'sends nothing',
  phrase: 'nobody [sends] anything',
  isEndless: () => true,
  start() {},
});
