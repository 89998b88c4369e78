import type { WorkloadEnv } from '../workload.js';

/** The nodes that were given up. Counts from `begin` on. */
export class NodeRecord {
  private readonly env: WorkloadEnv;
  private isCounting = false;
  private readonly givenUp = new Set<string>();
  /** Since when at least one node has been marked. */
  private sinceUs: number | undefined;
  private notReadyUs = 0;

  constructor(env: WorkloadEnv) {
    this.env = env;
  }

  begin(): void {
    this.isCounting = true;
  }

  gaveUp(node: string): void {
    if (!this.isCounting) return;
    this.givenUp.add(node);
    if (this.sinceUs !== undefined) return;
    this.sinceUs = this.env.simulator.nowUs;
    this.env.note('the first node is marked NotReady');
  }

  /** No node is marked any more. */
  allBack(): void {
    if (this.sinceUs === undefined) return;
    this.notReadyUs += this.env.simulator.nowUs - this.sinceUs;
    this.sinceUs = undefined;
    this.env.note('all nodes are Ready again');
  }

  report(): void {
    this.env.report('nodes_not_ready', 'count', this.givenUp.size);
    const openUs = this.sinceUs === undefined ? 0 : this.env.simulator.nowUs - this.sinceUs;
    this.env.report('nodes_not_ready_time', 's', (this.notReadyUs + openUs) / 1e6);
  }
}
