import type {
  CallEnd,
  ChannelControl,
  ChannelMemory,
  PickableSubconnection,
  PickerPolicy,
  PickInfo,
  PickResult,
  PolicyEnv,
  ReadySubconnections,
} from '../../model/client/index.js';
import { type Argument, describe, Misfit, name, runs, text, wholeUs } from './arguments.js';
import type { Cage } from './cage.js';

const MOST_TIMERS = 50;

/** Observes a policy. */
interface Witness {
  /** Called when the policy asks an endpoint for its status. */
  asked?(endpoint: string): void;
  picked?(call: PickInfo, result: PickResult): void;
}

/** What the channel sees of the policy's memory. */
interface CagedMemory extends ChannelMemory {
  readonly inner: object | undefined;
}

/** Wraps a policy so that the cage enforces the rules B2 to B5, B9 to B11 and B13. */
export function cagedBalancer(policy: PickerPolicy, cage: Cage, witness: Witness = {}): PickerPolicy {
  const subconnections = subconnectionViews(cage);
  const envs = new WeakMap<PolicyEnv, PolicyEnv>();
  const viewOf = (env: PolicyEnv): PolicyEnv => {
    if (!envs.has(env)) envs.set(env, envView(env, cage, witness));
    return envs.get(env)!;
  };
  return {
    name: policy.name,
    summary: policy.summary,
    ...(policy.options && { options: policy.options }),
    ...(policy.shared && { shared: (env) => cage.run('shared', () => policy.shared!(viewOf(env))) }),
    ...(policy.remember && {
      remember(channel, env, shared): CagedMemory {
        const endpoint = endpointOf(env, cage);
        const control = cage.view(channel, {
          subconnections: (all: ChannelControl['subconnections']) => subconnections.all(all),
          connect: { takes: [endpoint] },
          disconnect: { takes: [endpoint] },
          renewPicker: { takes: [] },
        });
        const memory = cage.run('remember', () => policy.remember!(control, viewOf(env), shared)) as ChannelMemory;
        if (memory !== undefined && (typeof memory !== 'object' || memory === null)) {
          cage.broken('value', `remember returned ${describe(memory)}, expected an object`);
        }
        return {
          inner: memory,
          ...(memory?.start && { start: () => cage.run("the channel's start", () => memory.start!()) }),
          ...(memory?.stateChanged && {
            stateChanged: (changed) => cage.run('stateChanged', () => memory.stateChanged!(subconnections.of(changed))),
          }),
        };
      },
    }),
    newPicker(ready, env, shared, memory) {
      const inner = (memory as CagedMemory | undefined)?.inner;
      const seen = subconnections.all(ready) as ReadySubconnections;
      const picker = cage.run('newPicker', () => policy.newPicker(seen, viewOf(env), shared, inner));
      if (typeof picker?.pick !== 'function') {
        cage.broken('value', `newPicker returned ${describe(picker)}, expected an object with a pick`);
      }
      return {
        pick(call) {
          const given = cage.run('pick', () => picker.pick(Object.freeze(call)));
          const result = checked(given, ready, subconnections.behind, cage);
          witness.picked?.(call, result);
          return result;
        },
        ...(picker.ended && {
          ended: (end: CallEnd) => cage.run('ended', () => picker.ended!(Object.freeze(end))),
        }),
      };
    },
  };
}

/** What a policy sees of subconnections. Each has one view, so that the policy can compare them. */
function subconnectionViews(cage: Cage) {
  const views = new WeakMap<PickableSubconnection, PickableSubconnection>();
  /** The subconnection behind each view. */
  const behind = new WeakMap<PickableSubconnection, PickableSubconnection>();
  const of = (subconnection: PickableSubconnection): PickableSubconnection => {
    const known = views.get(subconnection);
    if (known !== undefined) return known;
    const view = cage.view(subconnection, { endpoint: 'read', state: 'read', inFlight: 'read' });
    views.set(subconnection, view);
    behind.set(view, subconnection);
    return view;
  };
  return { of, behind, all: (each: readonly PickableSubconnection[]) => Object.freeze(each.map(of)) };
}

/** Checks a pick, and returns it with the subconnection in place of its view. */
function checked(
  result: PickResult,
  ready: readonly PickableSubconnection[],
  behind: WeakMap<PickableSubconnection, PickableSubconnection>,
  cage: Cage,
): PickResult {
  switch (result?.kind) {
    case 'complete': {
      const chosen = result.subconnection;
      if (typeof chosen !== 'object' || chosen === null) {
        cage.broken('value', `pick returned ${describe(chosen)} as a subconnection`);
      }
      const subconnection = behind.get(chosen);
      if (subconnection === undefined || !ready.includes(subconnection)) {
        cage.broken('B3', `pick returned ${String(chosen.endpoint)}, which is not among the ready`);
      }
      if (subconnection.state === 'READY') return { kind: 'complete', subconnection };
      return cage.broken('B3', `pick returned ${subconnection.endpoint}, which is ${subconnection.state}`);
    }
    case 'queue':
      return result;
    case 'transient-failure':
    case 'drop':
      if (typeof result.error?.text === 'string' && typeof result.error?.code === 'string') return result;
      return cage.broken('value', `pick returned ${result.kind} without an error that has a code and a text`);
    default:
      return cage.broken('value', `pick returned ${describe(result)}, expected a result of a known kind`);
  }
}

function envView(env: PolicyEnv, cage: Cage, witness: Witness): PolicyEnv {
  const known = endpointOf(env, cage);
  const asked: Argument = (value, runner) => {
    witness.asked?.(known(value, runner) as string);
    return value;
  };
  let timers = 0;
  const timer: Argument = (value, runner) => {
    const run = runs('a timer')(value, runner);
    if (run instanceof Misfit) return run;
    if (++timers > MOST_TIMERS) cage.broken('B13', `${timers} timers are pending`);
    return () => {
      timers--;
      (run as () => void)();
    };
  };
  return cage.view(env, {
    nowUs: 'read',
    endpoints: (endpoints: readonly string[]) => Object.freeze([...endpoints]),
    options: (options: PolicyEnv['options']) => Object.freeze({ ...options }),
    stream: { takes: [name] },
    after: { takes: [wholeUs, timer] },
    askStatus: { takes: [asked, wholeUs, runs('a status response')] },
    onNotice: { takes: [runs('a notice')] },
    repick: { takes: [] },
    panic: { takes: [text] },
  });
}

/** An endpoint of the policy's channel. */
function endpointOf({ endpoints }: PolicyEnv, cage: Cage): Argument {
  return (value) => {
    if (endpoints.includes(value as string)) return value;
    return cage.broken('B11', `named ${describe(value)}, which is not one of its endpoints`);
  };
}
