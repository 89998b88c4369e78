// Reproduces a finding of docs/studies/found-in-etcd.md on real etcd members, which it starts on 127.0.0.1.
//
//   node scripts/findings.ts NAME [--etcd PROGRAM] [--trials N] [--control]
//
// Most findings are races, so it retries until the bug occurs, or runs exactly N trials with --trials. It exits with 0 if the bug occurred.
// --control leaves out the bug's cause, and tries until a trial is conclusive. The exit code is then 0 if the bug did not occur.

import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { until } from '../src/tools/verify/real/clock.ts';
import type { RealMember } from '../src/tools/verify/real/etcd-cluster.ts';
import { type CommandLine, findProgram, isExecutable, type Processes } from '../src/tools/verify/real/processes.ts';
import type { Finding, TrialOutcome } from './findings/finding.ts';
import { FINDINGS } from './findings/trials.ts';
import { withCluster } from './with-cluster.ts';

const MAX_TRIALS = 60;
const MAX_STARTS = 3;

/** A finding, fitted to the release of etcd and to the options. */
interface TrialPlan extends Pick<Finding, 'cluster' | 'run'> {
  readonly isControl: boolean;
  /** How a member is started. */
  readonly command: CommandLine;
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function readArguments(): { plan: TrialPlan; release: string; trials: number | undefined } {
  const options = { etcd: { type: 'string' }, trials: { type: 'string' }, control: { type: 'boolean' } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const name = positionals.join(' ');
  if (!Object.hasOwn(FINDINGS, name))
    throw new Error(`no finding "${name}"; expected ${Object.keys(FINDINGS).join(', ')}`);
  if (!/^[1-9]\d*$/.test(values.trials ?? '1'))
    throw new Error(`--trials ${values.trials}: expected a whole number, 1 or more`);
  const etcd = values.etcd === undefined ? findProgram('etcd') : resolve(values.etcd);
  if (etcd === undefined || !isExecutable(etcd))
    throw new Error(`${values.etcd ?? 'etcd'}: no such program\nhint: name one with --etcd`);
  const release = releaseOf(etcd);
  const { cluster, before3_6, needs3_6, extraFsyncMs, needsStrace, hasControl, run } = FINDINGS[name]!;
  const isControl = values.control === true;
  if (isControl && !hasControl) throw new Error(`--control: ${name} has no control`);
  const isOld = /^3\.[0-5]\./.test(release);
  if (isOld && needs3_6)
    throw new Error(`${name} needs etcd 3.6 or later, found ${release}\nhint: name one with --etcd`);
  if (needsStrace) findStrace();
  const command = extraFsyncMs === undefined ? [etcd] : withSlowFsync(etcd, extraFsyncMs);
  const plan = { cluster: isOld ? { ...cluster, ...before3_6 } : cluster, run, isControl, command };
  return { plan, release, trials: values.trials === undefined ? undefined : Number(values.trials) };
}

function findStrace(): string {
  const strace = findProgram('strace');
  if (strace === undefined)
    throw new Error('strace: no such program\nhint: install it, since this trial slows down fsyncs');
  return strace;
}

/** The command with which strace delays each fsync. It still needs the program or the process. */
function delayingFsync(extraMs: number): CommandLine {
  const delay = ['-e', 'trace=fdatasync', '-e', `inject=fdatasync:delay_exit=${1000 * extraMs}`];
  return [findStrace(), '-f', '-o', '/dev/null', ...delay];
}

/** The command that runs etcd with slow fsyncs. With -D, signals still go to etcd itself. */
function withSlowFsync(etcd: string, extraMs: number): CommandLine {
  return [...delayingFsync(extraMs), '-D', '--seccomp-bpf', etcd];
}

/** Slows down the fsyncs of a running member. @throws Error if strace may not attach to it */
async function slowDownFsync(processes: Processes, member: RealMember, extraMs: number): Promise<void> {
  let isAttached = false;
  const onLine = (line: string) => {
    isAttached ||= line.includes(' attached');
  };
  processes.start('strace', [...delayingFsync(extraMs), '-p', String(member.pid)], { onLine });
  await until('strace to attach', () => isAttached);
}

/** Returns the release, such as `3.6.17`. @throws Error if the program is not etcd */
function releaseOf(etcd: string): string {
  const printed = execFileSync(etcd, ['--version'], { encoding: 'utf8', timeout: 60_000 });
  const release = /^etcd Version: (\S+)/m.exec(printed)?.[1];
  if (release === undefined) throw new Error(`${etcd} is not etcd: --version names no release`);
  return release;
}

/** @throws Error if the members do not start */
function runTrial({ cluster: settings, run, isControl, command }: TrialPlan): Promise<TrialOutcome> {
  return withCluster({ cluster: settings }, command, (cluster) => {
    const { members, parts } = cluster;
    const leader = cluster.leader!;
    const followers = members.filter((member) => member !== leader);
    const outcome = run({
      cluster,
      leader,
      followers,
      follower: followers[0]!,
      network: parts.network,
      isControl,
      slowDownFsync: (member, extraMs) => slowDownFsync(parts.processes, member, extraMs),
    });
    return outcome.catch((error) => ({ text: `inconclusive: ${messageOf(error)}` }));
  });
}

/** Retries on a port conflict: another program may take a chosen port before the member starts. */
async function runTrialOnFreePorts(plan: TrialPlan): Promise<TrialOutcome> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await runTrial(plan);
    } catch (error) {
      if (attempt === MAX_STARTS || !messageOf(error).includes('address already in use')) throw error;
    }
  }
}

try {
  const { plan, release, trials } = readArguments();
  let [done, shown, absent] = [0, 0, 0];
  const isDecided = () => shown > 0 || (plan.isControl && absent > 0);
  while (trials === undefined ? !isDecided() && done < MAX_TRIALS : done < trials) {
    const { text, isBug } = await runTrialOnFreePorts(plan);
    console.log(`trial ${++done}, etcd ${release}: ${text}`);
    if (isBug) shown++;
    if (isBug === false) absent++;
  }
  console.log(`reproduced in ${shown} of ${done} trials`);
  const isAsExpected = plan.isControl ? absent > 0 && shown === 0 : shown > 0;
  process.exit(isAsExpected ? 0 : 1);
} catch (error) {
  console.error(`error: ${messageOf(error)}`);
  process.exit(2);
}
