import type { Fault } from '../../model/faults/index.js';
import type { EgressDisturbance, NetworkApi } from '../../model/network/index.js';
import { TRAFFIC } from '../../model/network/types.js';
import {
  type Argument,
  anything,
  describe,
  expected,
  Misfit,
  optional,
  positive,
  ratio,
  runs,
  text,
} from './arguments.js';
import type { Guard } from './guard.js';
import { simulatorView } from './guarded-workload.js';

/** A fault with one of these effects ends when the member's machine is replaced. */
const MACHINE_EFFECTS = ['down', 'frozen', 'powered-off'] as const;

/** Runs a fault in a guard, together with the handlers that it schedules and the function that ends it. */
export function guardedFault(fault: Fault, guard: Guard): Fault {
  // A plug-in has to confirm nothing: its fault took place, unless it reports a refusal.
  const { isOperation: _, ...condition } = fault;
  const stopsMachine = MACHINE_EFFECTS.some((effect) => effect === fault.effect);
  return {
    ...(stopsMachine && { endedBy: 'replacement' }),
    ...condition,
    inject({ track: _track, ...env }, target, options) {
      const guardedEnv = {
        ...env,
        accepted: () => {},
        simulator: simulatorView(env.simulator, guard),
        network: networkView(env.network, guard),
      };
      const undo: unknown = guard.run('inject', () => fault.inject(guardedEnv, target, options));
      if (undo === undefined) return undefined;
      if (typeof undo === 'function') return () => guard.run('undo', () => undo());
      return guard.fail('value', `inject returned ${describe(undo)}, expected a function that undoes it, or nothing`);
    },
  };
}

/** The methods of the network that a plug-in may call. `takes` has one validator per argument. */
function networkView(network: NetworkApi, guard: Guard): NetworkApi {
  const host: Argument = (value) =>
    isHost(network, value) ? value : expected("a host's name, as in target.address.host", value);
  return guard.view(network, {
    addHost: { takes: [anything] },
    listen: { takes: [host, text, anything] },
    dial: { takes: [anything] },
    datagram: { takes: [host, host, positive, runs('a handler')] },
    egress: { takes: [host] },
    disturbEgress: { takes: [host, egressChanges] },
    setEgress: { takes: [host, anything] },
    setLink: { takes: [host, host, anything] },
    block: { takes: [host, host, optional(traffic)] },
    roundTripUs: { takes: [host, host] },
    isBlocked: { takes: [host, host] },
    resetHost: { takes: [host, optional(text)] },
    silenceHost: { takes: [host] },
    cutPower: { takes: [host] },
    listenIn: { takes: [runs('a handler')] },
  });
}

const traffic: Argument = (value) =>
  TRAFFIC.some((kind) => kind === value) ? value : expected(`one of ${TRAFFIC.join(', ')}`, value);

function isHost(network: NetworkApi, value: unknown): boolean {
  try {
    network.egress(value as string);
    return true;
  } catch {
    return false;
  }
}

const EGRESS: Readonly<Record<keyof EgressDisturbance, Argument>> = {
  delayUs: positive,
  jitterUs: positive,
  lossRatio: ratio,
  duplicateRatio: ratio,
  reorderRatio: ratio,
  rateBitsPerSec: positive,
  limitPackets: positive,
};

const egressChanges: Argument = (value, runner) => {
  if (typeof value !== 'object' || value === null) return expected('an object such as {delayUs: 50_000}', value);
  for (const [name, setting] of Object.entries(value)) {
    if (!Object.hasOwn(EGRESS, name))
      return new Misfit(`expected one of ${Object.keys(EGRESS).join(', ')}, found ${name}`);
    const checked = optional(EGRESS[name as keyof EgressDisturbance])(setting, runner);
    if (checked instanceof Misfit) return new Misfit(`${name}: ${checked.problem}`);
  }
  return value;
};
