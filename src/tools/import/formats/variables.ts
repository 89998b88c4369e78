/* Two input formats that give etcd's flags: a file of environment variables, and a command line or script. */

import { parseEnv } from 'node:util';
import { isOfEtcd } from '../settings/flags.ts';
import { type Limit, limitsIn } from '../settings/limits.ts';
import { flagsIn, flagsInVariables, startsIn } from '../settings/start.ts';
import type { InputFormat } from './format.ts';

const ETCD_ASSIGNMENT = /^\s*(?:export\s+)?(?:ETCD_[A-Z_]+|[A-Z_]*(?:ARGS|OPTS)[A-Z_]*)\s*=/m;

export const variables: InputFormat = {
  summary: 'a file of variables such as ETCD_ELECTION_TIMEOUT',
  get: '/etc/default/etcd, /etc/etcd.env, /etc/etcd/etcd.conf, or `env`',
  tells: "etcd's flags",
  read(text, source) {
    if (!ETCD_ASSIGNMENT.test(text)) return undefined;
    const found = parseEnv(text.replace(/^[ \t]+$/gm, '')) as Readonly<Record<string, string>>;
    // A variable may also hold flags, such as DAEMON_ARGS, which Debian's unit passes to etcd.
    const args = Object.values(found).filter((value) => /^\s*--?[a-z]/.test(value));
    const flags = { ...flagsInVariables(found), ...flagsIn(args.flatMap((each) => each.trim().split(/\s+/))) };
    if (!Object.keys(flags).some(isOfEtcd)) return undefined;
    return [{ kind: 'settings', source, form: 'variables', flags, variables: found }];
  },
};

export const commandLine: InputFormat = {
  summary: 'a command line or a script that starts etcd, K3s or RKE2',
  get: '`ps -ww -o args= -C etcd`, or the script itself',
  tells: "etcd's flags",
  longest: 2e5,
  read(text, source) {
    if (!/\b(?:etcd|k3s|rke2)\b/.test(text)) return undefined;
    // In the output of `kubectl describe`, each container's section has its image near the top.
    const sections = /^ +Limits:$/m.test(text) ? text.split(/^ +Image:.*/m) : [text];
    const starts = sections.flatMap((section) =>
      startsInText(section).map((start) => ({
        ...start,
        limits: [...(start.limits ?? []), ...describedLimits(section)],
      })),
    );
    if (starts.length === 0) return undefined;
    return starts.map((start) => ({ kind: 'settings', source, form: 'command', ...start }));
  },
};

/** `kubectl describe pod` has one argument per line, and so have command lines that were copied from a web page. */
const startsInText = (text: string) =>
  startsIn(
    withEnvExported(withExecFormAsLine(text))
      .replaceAll('\0', ' ')
      .replace(/\\?\n\s*(?=--?[a-z])/g, ' '),
  );

/** An `ENV` instruction of a Dockerfile, with its continuation lines. */
const ENV = /^[ \t]*ENV[ \t]+((?:\\\r?\n|.)*)/gm;

/** Turns a Dockerfile's `ENV A=1 B=2` and `ENV A 1` into exports at the top, since they hold for its command wherever they stand. */
function withEnvExported(text: string): string {
  const exports = [...text.matchAll(ENV)].map(
    ([, pairs]) => `export ${pairs!.replace(/^(\w+)\s+"?(.*?)"?\s*$/s, '$1="$2"')}\n`,
  );
  return exports.join('') + text.replace(ENV, '');
}

/** A Dockerfile's `ENTRYPOINT` or `CMD` in the form of a JSON list. A `CMD` on a continuation line belongs to a `HEALTHCHECK`. */
const EXEC_FORM = /^(?<!\\\r?\n)[ \t]*(ENTRYPOINT|CMD)[ \t]+\[((?:"(?:\\.|[^"\\])*"|[\s,\\])*)\]/gm;

/** Turns `ENTRYPOINT ["etcd"]` and `CMD ["--name", "a"]` into one command line. Of each instruction, the last one counts. */
function withExecFormAsLine(text: string): string {
  const lists = new Map([...text.matchAll(EXEC_FORM)].map(([, instruction, list]) => [instruction, list]));
  const words = ['ENTRYPOINT', 'CMD'].flatMap((each) => lists.get(each)?.match(/"(?:\\.|[^"\\])*"/g) ?? []);
  return words.length === 0 ? text : `${text.replace(EXEC_FORM, '')}\n${words.join(' ')}\n`;
}

/** The `Limits:` in one container's section of the output of `kubectl describe`. */
function describedLimits(section: string): readonly Limit[] {
  const block = /^( *)Limits:\n((?:\1 +\S.*\n?)+)/m.exec(section)?.[2] ?? '';
  return limitsIn(
    'kubernetes',
    Object.fromEntries([...block.matchAll(/(\S+): +(\S+)/g)].map((match) => match.slice(1))),
  );
}
