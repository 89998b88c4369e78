import type { Invariant } from '../../checking/invariants/invariant.js';
import { invariant, optionValues, type Simulator } from '../../engine/index.js';
import type { PickerPolicy } from '../../model/client/index.js';
import type { MemberConduct } from '../../model/etcd/index.js';
import type { DecisionName } from '../../model/etcd/variant.js';
import { conductOf } from '../../model/etcd/variant-conduct.js';
import type { Fault } from '../../model/faults/index.js';
import type { Workload } from '../../model/workload/index.js';
import type { VariantChoice } from '../../scenario/config.js';
import { Cage } from './cage.js';
import { cagedBalancer } from './caged-balancer.js';
import { cagedFault } from './caged-fault.js';
import { cagedInvariant } from './caged-invariant.js';
import { cagedVariant, decisionsOf } from './caged-variant.js';
import { cagedWorkload } from './caged-workload.js';
import { description, type PlugIn, type PlugInKind } from './plug-in.js';
import type { Pulse } from './pulse.js';
import { PlugInError } from './rules.js';
import { restoreBuiltIns } from './traps.js';

/** Virtual time between two heartbeats, µs. */
const BEAT_US = 100_000;

/** The plug-ins of one run, each in a cage. */
export class PlugInUse {
  private readonly plugIns: readonly (PlugIn & { readonly name: string; readonly cage: Cage })[];
  private readonly pulse: Pulse | undefined;
  /** All clients share one object per policy. */
  private readonly policies = new Map<string, PickerPolicy>();
  private clock: { readonly nowUs: number } = { nowUs: 0 };

  constructor(plugIns: readonly PlugIn[], pulse?: Pulse) {
    this.pulse = pulse;
    this.plugIns = plugIns.map((plugIn, place) => {
      const { kind, file } = plugIn;
      const isBalancer = kind === 'balancer';
      const cage = new Cage({ isBalancer, file, place, pulse, nowUs: () => this.clock.nowUs });
      return { ...plugIn, name: description(plugIn).name, cage };
    });
    for (const { name, object, cage } of this.of('balancer')) this.policies.set(name, cagedBalancer(object, cage));
  }

  /** The same plug-ins for another run. */
  renewed(): PlugInUse {
    return new PlugInUse(this.plugIns, this.pulse);
  }

  balancer(name: string): PickerPolicy | undefined {
    return this.policies.get(name);
  }

  workload(name: string): Workload | undefined {
    const found = this.of('workload').find((each) => each.name === name);
    return found && cagedWorkload(found.object, found.cage);
  }

  fault(name: string): Fault | undefined {
    const found = this.of('fault').find((each) => each.name === name);
    return found && cagedFault(found.object, found.cage);
  }

  /** How the members behave that run this variant, and which decisions it replaces. */
  variant({ name, options }: VariantChoice): { conduct: MemberConduct; decisions: readonly DecisionName[] } {
    const found = this.of('variant').find((each) => each.name === name);
    invariant(found !== undefined, 'a scenario must name a variant that is loaded', { name });
    const { object, cage } = found;
    const values = Object.freeze(optionValues(object.options ?? {}, options));
    return { conduct: conductOf(cagedVariant(object, cage), values), decisions: decisionsOf(object) };
  }

  /** The run's virtual time. */
  get nowUs(): number {
    return this.clock.nowUs;
  }

  get invariants(): readonly Invariant[] {
    return this.of('invariant').map(({ object, cage }) => cagedInvariant(object, cage));
  }

  /** Uses the run's clock, and gives signs of life as virtual time advances, so that other threads notice if it stops. */
  beatWith(simulator: Simulator): void {
    this.clock = simulator;
    const { pulse } = this;
    if (pulse === undefined) return;
    const beat = (): void => {
      pulse.beat(simulator.nowUs);
      simulator.schedule(BEAT_US, beat, undefined);
    };
    beat();
  }

  /** Returns a run's error, or blames the plug-ins if they have changed built-in objects. */
  blame(error: unknown): unknown {
    const changed = this.plugIns.length === 0 ? undefined : restoreBuiltIns();
    if (changed === undefined) return error;
    const files = this.plugIns.map(({ file }) => file).join(', ');
    return new PlugInError(files, 'P6', `changed ${changed} (before ${this.clock.nowUs / 1000} ms)`);
  }

  private of<Kind extends PlugInKind>(kind: Kind) {
    return this.plugIns.filter((each): each is typeof each & { readonly kind: Kind } => each.kind === kind);
  }
}
