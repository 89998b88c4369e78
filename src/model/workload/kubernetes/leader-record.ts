import type { ComponentEvent } from '../events.js';
import type { WorkloadEnv } from '../workload.js';

interface Leadership {
  /** Identity of the process that leads; undefined: nobody does. */
  leader: string | undefined;
  /** When the last one ended; undefined before the first. */
  endedUs: number | undefined;
  withoutUs: number;
}

/** What the components are called in a timeline and in figures. */
const TITLES: Readonly<Record<string, string>> = {
  'kube-controller-manager': 'controller manager',
  'kube-scheduler': 'scheduler',
};

/** When each component had a leader, and how often one lost its lease. Counts from `begin` on. */
export class LeaderRecord {
  private readonly env: WorkloadEnv;
  private readonly components = new Map<string, Leadership>();
  private readonly changed: () => void;
  private startUs = Number.POSITIVE_INFINITY;
  private lostLeases = 0;

  /** @param changed is called when a component has a new leader */
  constructor(env: WorkloadEnv, changed: () => void) {
    this.env = env;
    this.changed = changed;
    for (const name of Object.keys(TITLES)) {
      this.components.set(name, { leader: undefined, endedUs: undefined, withoutUs: 0 });
    }
  }

  get areAllLed(): boolean {
    return [...this.components.values()].every(({ leader }) => leader !== undefined);
  }

  begin(): void {
    this.startUs = this.env.simulator.nowUs;
  }

  /** Whether the component's leader has ended, and nobody has followed yet. */
  isVacant(component: string): boolean {
    return this.components.get(component)!.endedUs !== undefined;
  }

  took(component: string, identity: string): void {
    const leadership = this.components.get(component)!;
    leadership.leader = identity;
    this.tell('component-began', component, identity);
    if (leadership.endedUs !== undefined) {
      leadership.withoutUs += this.sinceUs(leadership.endedUs);
      leadership.endedUs = undefined;
      this.note(`the cluster has a ${TITLES[component]} again`);
    }
    this.changed();
  }

  lost(component: string, identity: string): void {
    if (this.isCounting) this.lostLeases++;
    this.note(`the ${TITLES[component]} loses its lease and restarts`);
    this.tell('component-lost-lease', component, identity);
    this.stops(component, identity);
  }

  /** The machine of a process has stopped. */
  ended(component: string, identity: string): void {
    if (this.components.get(component)!.leader === identity) this.tell('component-stopped', component, identity);
    this.stops(component, identity);
  }

  private stops(component: string, identity: string): void {
    const leadership = this.components.get(component)!;
    if (leadership.leader !== identity) return;
    leadership.leader = undefined;
    leadership.endedUs = this.env.simulator.nowUs;
  }

  report(): void {
    this.env.report('leases_lost', 'count', this.lostLeases);
    for (const [component, { endedUs, withoutUs }] of this.components) {
      const allUs = withoutUs + (endedUs === undefined ? 0 : this.sinceUs(endedUs));
      this.env.report(`without_${TITLES[component]!.replace(' ', '_')}`, 's', allUs / 1e6);
    }
  }

  private get isCounting(): boolean {
    return this.env.simulator.nowUs >= this.startUs;
  }

  private sinceUs(atUs: number): number {
    return this.env.simulator.nowUs - Math.max(atUs, this.startUs === Number.POSITIVE_INFINITY ? 0 : this.startUs);
  }

  /** @param identity such as `kube-scheduler/2/1`, the first process of the second machine; the very first has no numbers */
  private tell(kind: ComponentEvent['kind'], component: string, identity: string): void {
    const machine = Number(identity.split('/')[1] ?? 1) - 1;
    this.env.tell?.({ kind, component: TITLES[component]!, machine });
  }

  private note(text: string): void {
    if (this.isCounting) this.env.note(text);
  }
}
