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
import type { Guard } from './guard.js';

const MAX_TIMERS = 50;

/** Observes a policy. */
interface Witness {
  /** Called when the policy asks an endpoint for its status. */
  asked?(endpoint: string): void;
  picked?(call: PickInfo, result: PickResult): void;
}

/** What the channel sees of the policy's memory. */
interface GuardedMemory extends ChannelMemory {
  readonly inner: object | undefined;
}

/** Wraps a user's balancer so that it sees only read-only views, and obeys B2 to B5, B9 to B11 and B13 of rules.ts. */
export function guardedBalancer(policy: PickerPolicy, guard: Guard, witness: Witness = {}): PickerPolicy {
  const subconnections = subconnectionViews(guard);
  const envs = new WeakMap<PolicyEnv, PolicyEnv>();
  const viewOf = (env: PolicyEnv): PolicyEnv => {
    if (!envs.has(env)) envs.set(env, envView(env, guard, witness));
    return envs.get(env)!;
  };
  return {
    name: policy.name,
    summary: policy.summary,
    ...(policy.options && { options: policy.options }),
    ...(policy.shared && { shared: (env) => guard.run('shared', () => policy.shared!(viewOf(env))) }),
    ...(typeof policy.isStarting === 'function' && {
      isStarting: (shared) => guard.run('isStarting', () => policy.isStarting!(shared)),
    }),
    ...(policy.remember && {
      remember(channel, env, shared): GuardedMemory {
        const endpoint = endpointArgument(env, guard);
        const control = guard.view(channel, {
          subconnections: (all: ChannelControl['subconnections']) => subconnections.all(all),
          connect: { takes: [endpoint] },
          disconnect: { takes: [endpoint] },
          renewPicker: { takes: [] },
          askStatus: statusQuestion(env, guard, witness),
          pollStatus: statusQuestion(env, guard, witness),
          probe: { takes: [endpoint, wholeUs, runs('a response')] },
          endStreams: { takes: [endpoint] },
        });
        const memory = guard.run('remember', () => policy.remember!(control, viewOf(env), shared)) as ChannelMemory;
        if (memory !== undefined && (typeof memory !== 'object' || memory === null)) {
          guard.fail('value', `remember returned ${describe(memory)}, expected an object`);
        }
        return {
          inner: memory,
          ...(memory?.start && { start: () => guard.run("the channel's start", () => memory.start!()) }),
          ...(memory?.stateChanged && {
            stateChanged: (changed) =>
              guard.run('stateChanged', () => memory.stateChanged!(subconnections.of(changed))),
          }),
        };
      },
    }),
    newPicker(ready, env, shared, memory) {
      const inner = (memory as GuardedMemory | undefined)?.inner;
      const readyViews = subconnections.all(ready) as ReadySubconnections;
      const picker = guard.run('newPicker', () => policy.newPicker(readyViews, viewOf(env), shared, inner));
      if (typeof picker?.pick !== 'function') {
        guard.fail('value', `newPicker returned ${describe(picker)}, expected an object with a pick`);
      }
      return {
        pick(call) {
          const given = guard.run('pick', () => picker.pick(Object.freeze(call)));
          const result = checkedPick(given, ready, subconnections.originals, guard);
          witness.picked?.(call, result);
          return result;
        },
        ...(picker.ended && {
          ended: (end: CallEnd) => guard.run('ended', () => picker.ended!(Object.freeze(end))),
        }),
      };
    },
  };
}

/** What a policy sees of subconnections. Each has one view, so that the policy can compare them. */
function subconnectionViews(guard: Guard) {
  const views = new WeakMap<PickableSubconnection, PickableSubconnection>();
  /** The subconnection behind each view. */
  const originals = new WeakMap<PickableSubconnection, PickableSubconnection>();
  const of = (subconnection: PickableSubconnection): PickableSubconnection => {
    const known = views.get(subconnection);
    if (known !== undefined) return known;
    const view = guard.view(subconnection, { endpoint: 'read', state: 'read', inFlight: 'read' });
    views.set(subconnection, view);
    originals.set(view, subconnection);
    return view;
  };
  return { of, originals, all: (each: readonly PickableSubconnection[]) => Object.freeze(each.map(of)) };
}

/** Checks a pick, and returns it with the subconnection in place of its view. */
function checkedPick(
  result: PickResult,
  ready: readonly PickableSubconnection[],
  originals: WeakMap<PickableSubconnection, PickableSubconnection>,
  guard: Guard,
): PickResult {
  switch (result?.kind) {
    case 'complete': {
      const chosen = result.subconnection;
      if (typeof chosen !== 'object' || chosen === null) {
        guard.fail('value', `pick returned ${describe(chosen)} as a subconnection`);
      }
      const subconnection = originals.get(chosen);
      if (subconnection === undefined || !ready.includes(subconnection)) {
        guard.fail('B3', `pick returned ${String(chosen.endpoint)}, which is not among the ready`);
      }
      if (subconnection.state === 'READY') return { kind: 'complete', subconnection };
      return guard.fail('B3', `pick returned ${subconnection.endpoint}, which is ${subconnection.state}`);
    }
    case 'queue':
      return result;
    case 'transient-failure':
    case 'drop':
      if (typeof result.error?.text === 'string' && typeof result.error?.code === 'string') return result;
      return guard.fail('value', `pick returned ${result.kind} without an error that has a code and a text`);
    default:
      return guard.fail('value', `pick returned ${describe(result)}, expected a result of a known kind`);
  }
}

/** Checks the arguments of `askStatus`, and tells the witness whom it asks. */
function statusQuestion(
  env: PolicyEnv,
  guard: Guard,
  witness: Witness,
): { readonly takes: readonly [Argument, Argument, Argument] } {
  const known = endpointArgument(env, guard);
  const asked: Argument = (value, runner) => {
    const endpoint = known(value, runner) as string;
    witness.asked?.(endpoint);
    return endpoint;
  };
  return { takes: [asked, wholeUs, runs('a status response')] };
}

function envView(env: PolicyEnv, guard: Guard, witness: Witness): PolicyEnv {
  let timers = 0;
  const timer: Argument = (value, runner) => {
    const run = runs('a timer')(value, runner);
    if (run instanceof Misfit) return run;
    if (++timers > MAX_TIMERS) guard.fail('B13', `${timers} timers are pending`);
    return () => {
      timers--;
      (run as () => void)();
    };
  };
  return guard.view(env, {
    nowUs: 'read',
    endpoints: (endpoints: readonly string[]) => Object.freeze([...endpoints]),
    options: (options: PolicyEnv['options']) => Object.freeze({ ...options }),
    stream: { takes: [name] },
    after: { takes: [wholeUs, timer] },
    askStatus: statusQuestion(env, guard, witness),
    onNotice: { takes: [runs('a notice')] },
    repick: { takes: [] },
    panic: { takes: [text] },
  });
}

/** Checks that an argument is an endpoint of the policy's channel. */
function endpointArgument({ endpoints }: PolicyEnv, guard: Guard): Argument {
  return (value) => {
    if (endpoints.includes(value as string)) return value;
    return guard.fail('B11', `named ${describe(value)}, which is not one of its endpoints`);
  };
}
