/*
 * A *guard* stands between the simulator and one plug-in, such as a user's balancer. `run` wraps every call into the plug-in.
 * `view` wraps an object that the plug-in is given, and exposes only the listed members:
 *
 *     guard.view(env, { nowUs: 'read', after: { takes: [wholeUs, callback('a timer')] } })
 *
 * Here the plug-in can read `nowUs`, and call `after` with two checked arguments. rules.ts lists the *rules* that errors cite.
 */

import { type ArgumentCheck, describe, InvalidArgument } from './arguments.ts';
import { brokenRule, type ErrorKind, located, PlugInError, type RuleId } from './rules.ts';
import { sourceLineOf } from './source-line.ts';
import { enterPlugIn, leavePlugIn, OutOfBounds, restoreBuiltIns, setTraps } from './traps.ts';
import type { Activity, Watchdog } from './watchdog.ts';

/** Limit for the calls of one plug-in at one instant of virtual time. With more, the plug-in probably stops time. */
const MAX_CALLS_PER_INSTANT = 1_000_000;
/** Limit for the *accesses* of a balancer within one call. An access is one read or call through a view. */
const MAX_ACCESSES = 10_000;

/** How a view exposes a member: `'read'` as a getter, a function as a fixed value derived from the member, a `Call` as a method. */
type Access<Member> = 'read' | ((member: never) => unknown) | Call<ChecksOf<Member>>;

/** One check for each parameter of a function, the optional ones too. So a view that would drop an argument does not compile. */
type ChecksOf<Member> = Member extends (...parameters: infer List) => unknown
  ? { readonly [Index in keyof List]-?: ArgumentCheck }
  : never;

interface Call<Checks = readonly ArgumentCheck[]> {
  readonly takes: Checks;
  /** Returns what the plug-in receives instead of the result. */
  readonly gives?: (result: never) => unknown;
}

interface GuardOptions {
  readonly isBalancer: boolean;
  /** The plug-in's file, as named in errors. */
  readonly file: string;
  /** Index of the file in the watchdog's list. */
  readonly fileIndex?: number;
  /** Virtual time, µs; undefined in a run that has no clock. */
  readonly nowUs: () => number | undefined;
  readonly watchdog?: Watchdog | undefined;
}

/**
 * Runs the code of one plug-in with access only to what it may use.
 *
 * Every error becomes a PlugInError with the file, the rule and the virtual time. While the plug-in runs, using the machine's
 * clock, random numbers or timers throws (traps.ts), and the watchdog tells the supervising thread which plug-in is running.
 */
export class Guard {
  private readonly options: GuardOptions;
  /** Built-in objects are checked for changes only after the first call of each kind, and after errors. */
  private readonly checkedActivities = new Set<Activity>();
  private doing: Activity = 'loading';
  private depth = 0;
  private accesses = 0;
  private lastUs: number | undefined = -1;
  private callsAtInstant = 0;

  constructor(options: GuardOptions) {
    this.options = options;
    setTraps();
  }

  /** Runs the plug-in's own code, which may cause nested calls. */
  run<T>(doing: Activity, work: () => T): T {
    const { watchdog, fileIndex = 0, nowUs } = this.options;
    this.countCall(doing);
    const outer = watchdog?.begin({ file: fileIndex, doing }, nowUs() ?? Number.NaN);
    if (this.depth++ === 0) this.accesses = 0;
    this.doing = doing;
    enterPlugIn();
    try {
      const result = work();
      if (!this.checkedActivities.has(doing)) this.checkBuiltIns(doing);
      return result;
    } catch (error) {
      throw this.toPlugInError(error, doing);
    } finally {
      leavePlugIn();
      this.depth--;
      if (outer !== undefined) watchdog!.end(outer);
    }
  }

  /** Returns what the plug-in sees of an object: only these members, all read-only. */
  view<T extends object>(inner: T, members: { readonly [Name in keyof T]?: Access<T[Name]> }): T {
    const exposed: Partial<T> = {};
    for (const name of Object.keys(members) as (keyof T & string)[]) {
      const access = members[name] as Access<(...parameters: unknown[]) => unknown>;
      if (access === 'read') {
        const get = () => {
          this.countAccess();
          return inner[name];
        };
        Object.defineProperty(exposed, name, { enumerable: true, get });
      } else if (inner[name] !== undefined) {
        exposed[name] = (
          typeof access === 'function' ? access(inner[name] as never) : this.callable(inner, name, access)
        ) as T[typeof name];
      }
    }
    return Object.freeze(exposed) as T;
  }

  /**
   * Throws a `PlugInError`.
   *
   * @param rule the broken rule, or a kind of error whose rule depends on the kind of plug-in
   * @param cause has the plug-in's line in its stack; default: the present stack
   */
  fail(rule: RuleId | ErrorKind, text: string, cause: unknown = new Error()): never {
    const { file, isBalancer, nowUs } = this.options;
    throw new PlugInError(file, brokenRule(rule, isBalancer), located(text, sourceLineOf(cause), nowUs()));
  }

  private callable<T extends object>(inner: T, name: keyof T & string, { takes, gives }: Call) {
    return (...given: readonly unknown[]): unknown => {
      this.countAccess();
      const passed = takes.map((argument, i) => {
        const value = argument(given[i], this);
        if (!(value instanceof InvalidArgument)) return value;
        return this.fail('value', `${name}(), argument ${i + 1}: ${value.problem}`);
      });
      const result = (inner[name] as (...passed: readonly unknown[]) => unknown)(...passed);
      return gives === undefined ? result : gives(result as never);
    };
  }

  private countAccess(): void {
    if (!this.options.isBalancer || this.depth === 0 || ++this.accesses <= MAX_ACCESSES) return;
    this.fail('endless', `${this.doing} did not return within ${MAX_ACCESSES} steps`);
  }

  private countCall(doing: Activity): void {
    const nowUs = this.options.nowUs();
    if (nowUs !== this.lastUs) {
      this.lastUs = nowUs;
      this.callsAtInstant = 0;
    }
    if (++this.callsAtInstant <= MAX_CALLS_PER_INSTANT) return;
    this.fail('endless', `${doing} was called ${MAX_CALLS_PER_INSTANT} times at one instant`);
  }

  private checkBuiltIns(doing: Activity): void {
    const changed = restoreBuiltIns();
    if (changed !== undefined) this.fail('tampers', `${doing} changed ${changed}`);
    this.checkedActivities.add(doing);
  }

  private toPlugInError(error: unknown, doing: Activity): unknown {
    this.checkBuiltIns(doing);
    // A violated invariant is not an error of the plug-in, and the errors of other plug-ins have been reported already.
    if (error instanceof PlugInError || (error instanceof Error && error.name === 'ViolationError')) return error;
    if (error instanceof OutOfBounds) this.fail('machine', `${doing} used ${error.message}`, error);
    const { name, message } = error instanceof Error ? error : { name: 'thrown', message: describe(error) };
    return this.fail(
      FROZEN_WRITE_MESSAGE.test(message) ? 'tampers' : 'throws',
      `${doing} threw ${name}: ${message}`,
      error,
    );
  }
}

/** V8's messages for a write to a frozen object. */
const FROZEN_WRITE_MESSAGE = /read only property|object is not extensible|only a getter|Cannot delete property/;
