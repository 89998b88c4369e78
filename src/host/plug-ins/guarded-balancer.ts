/*
 * Wraps a user's balancer (a gRPC-style picker policy) in a `Guard`, which turns misbehaviour into an error that names the user's
 * file.
 *
 * `guard.run` makes a call into the policy. `guard.view` gives the policy a read-only *view* of an object with only the listed
 * members; `takes` has one check per argument of a method. `guard.fail` throws, with a kind of error or the id of a rule in
 * rules.ts.
 */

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
} from '../../model/client/index.ts';
import { type ArgumentCheck, callback, describe, InvalidArgument, name, text, wholeUs } from './arguments.ts';
import type { Guard } from './guard.ts';

/** Limit for the pending timers of one policy. */
const MAX_TIMERS = 50;

/** Lets a test see what a policy does. */
interface PolicyObserver {
  /** Called when the policy asks an endpoint for its status. */
  asked?(endpoint: string): void;
  picked?(call: PickInfo, result: PickResult): void;
}

/** Wraps a policy's *memory*: its state per channel, which `remember` creates and which outlives each picker. */
interface GuardedMemory extends ChannelMemory {
  readonly inner: object | undefined;
}

/** Returns a policy that behaves like `policy`, but whose calls and results are all checked. */
export function guardedBalancer(policy: PickerPolicy, guard: Guard, observer: PolicyObserver = {}): PickerPolicy {
  const subconnections = subconnectionViews(guard);
  const envs = new WeakMap<PolicyEnv, PolicyEnv>();
  const viewOf = (env: PolicyEnv): PolicyEnv => {
    return envs.getOrInsertComputed(env, () => envView(env, guard, observer));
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
          askStatus: statusCallChecks(env, guard, observer),
          pollStatus: statusCallChecks(env, guard, observer),
          probe: { takes: [endpoint, wholeUs, callback('a response')] },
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
          observer.picked?.(call, result);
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

/** The argument checks of `askStatus` and `pollStatus`. They also tell the observer which endpoint is asked. */
function statusCallChecks(
  env: PolicyEnv,
  guard: Guard,
  observer: PolicyObserver,
): { readonly takes: readonly [ArgumentCheck, ArgumentCheck, ArgumentCheck] } {
  const known = endpointArgument(env, guard);
  const asked: ArgumentCheck = (value, runner) => {
    const endpoint = known(value, runner) as string;
    observer.asked?.(endpoint);
    return endpoint;
  };
  return { takes: [asked, wholeUs, callback('a status response')] };
}

/** The view of a policy's environment: its clock, random streams, timers and status calls. */
function envView(env: PolicyEnv, guard: Guard, observer: PolicyObserver): PolicyEnv {
  let timers = 0;
  const timer: ArgumentCheck = (value, runner) => {
    const run = callback('a timer')(value, runner);
    if (run instanceof InvalidArgument) return run;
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
    askStatus: statusCallChecks(env, guard, observer),
    onNotice: { takes: [callback('a notice')] },
    repick: { takes: [] },
    panic: { takes: [text] },
  });
}

/** Checks that an argument is an endpoint of the policy's channel. */
function endpointArgument({ endpoints }: PolicyEnv, guard: Guard): ArgumentCheck {
  return (value) => {
    if (endpoints.includes(value as string)) return value;
    return guard.fail('B11', `named ${describe(value)}, which is not one of its endpoints`);
  };
}
