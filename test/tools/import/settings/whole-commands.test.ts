/* `import` concludes that a flag has its default only from a command whose every word it has understood. */

import { expect, test } from 'vitest';
import { imported, importing } from '../imported.ts';

const MEMBERS = [1, 2, 3]
  .map((i) => `5a0100000000000${i}, started, kv${i}, http://192.0.2.${i}:2380, http://192.0.2.${i}:2379, false`)
  .join('\n');
const IMAGE = 'quay.io/coreos/etcd:v3.5.21';
const TIMERS = '--heartbeat-interval 500 --election-timeout 5000';

const twinText = (files: Record<string, string>): string => imported({ 'members.txt': MEMBERS, ...files }).text;
const compose = (keys: string) => ({ 'compose.yaml': `services:\n  kv1:\n    image: ${IMAGE}\n    ${keys}\n` });
const script = (text: string) => ({ 'start.sh': `#!/bin/bash\n${text}\n` });
const unit = (lines: string) => ({ 'etcd.service': `[Service]\n${lines}\n` });
const pod = (items: string) => ({
  'pod.yaml': `kind: Pod\nspec:\n  containers:\n  - image: ${IMAGE}\n    command:\n    - ${items}\n`,
});

test.each(
  Object.entries({
    'a Compose command with a flag per line': compose(`command: |\n      etcd\n      --data-dir /d\n      ${TIMERS}`),
    'a Compose entrypoint that has flags too': compose(`entrypoint: etcd --data-dir /d\n    command: ${TIMERS}`),
    'a command that begins with a variable': compose('command: ETCD_ELECTION_TIMEOUT=5000 etcd --data-dir /d'),
    'a unit that a script writes': script(
      `cat > etcd.service <<END\n[Service]\nExecStart=/usr/bin/etcd --data-dir /d \\\\\n  ${TIMERS}\nEND`,
    ),
    'a unit with a space after a backslash': unit(`ExecStart=/usr/bin/etcd --data-dir /d \\ \n  ${TIMERS}`),
    'a variable to which a script appends': script(`FLAGS="${TIMERS}"\nFLAGS+=" --data-dir /d"\nexec etcd $FLAGS`),
  }),
)('the timeout is read from %s', (_, files) => {
  expect(twinText(files)).toMatch(/election-timeout +5 s +read/);
});

test.each(
  Object.entries({
    'an unknown variable': compose('command: etcd --data-dir /d $TUNING'),
    'a variable that may be empty': compose(`command: etcd --data-dir /d $\{TUNING:-}`),
    'a variable after a switch': script('etcd --data-dir /d --client-cert-auth $TUNING'),
    "the script's own arguments": script('exec etcd --data-dir /d "$@"'),
    'an array': script(`ARGS=(${TIMERS})\netcd --data-dir /d "$\{ARGS[@]}"`),
    "another command's output": script('etcd --data-dir /d $(cat /etc/flags)'),
    'several flags in one word': pod(`etcd\n    - --data-dir=/d ${TIMERS}`),
    "a template's placeholder": pod('etcd\n    - --data-dir=/d\n    - {{ extra }}'),
    'an ellipsis': script('etcd --data-dir /d ...'),
    "unknown options of a container's engine": script(`docker run -d $OPTIONS ${IMAGE} etcd --data-dir /d`),
    'a file that the script sources': script('. /etc/default/etcd\nexec etcd --data-dir /d'),
    'variables that the script exports from a file': script('export $(xargs < .env)\nexec etcd --data-dir /d'),
    'a line that is not continued': pod(`sh\n    - -c\n    - |\n      etcd --data-dir /d\n      ${TIMERS}`),
    'its flags under a heading of their own': { 'pod.txt': `Command:\n  etcd\nArgs:\n  ${TIMERS}\n` },
    'a variable that no file of the unit sets': unit('ExecStart=/usr/bin/etcd --data-dir /d $ETCD_OPTS'),
  }),
)('the timeout is only assumed if the command has %s', (_, files) => {
  expect(twinText(files)).toMatch(/election-timeout +1 s +assumed/);
});

test.each(
  Object.entries({
    "unknown variables as flags' values": script('etcd --name $HOST --data-dir="$HOME/d" --listen-peer-urls $PEER'),
    "a variable in an image's name": script('docker run -d $REGISTRY:latest /usr/local/bin/etcd --data-dir /d'),
    'an exported variable of unknown value': script('export HOST=$(hostname)\netcd --data-dir /d'),
    'a redirection': script('nohup etcd --data-dir /d > etcd.log 2>&1 &'),
    'a variable that its file leaves unset': {
      ...unit('EnvironmentFile=/etc/default/etcd\nExecStart=/usr/bin/etcd $DAEMON_ARGS'),
      etcd: 'ETCD_NAME=kv1\nETCD_SNAPSHOT_COUNT=5000\n',
    },
  }),
)('the default is derived from a command with %s', (_, files) => {
  expect(twinText(files)).toMatch(/election-timeout +1 s +derived/);
});

test('the advice names an unknown variable, but quotes no other word', () => {
  const adviceOf = (word: string): string =>
    JSON.stringify(imported({ 'members.txt': MEMBERS, ...script(`etcd --data-dir=/d ${word}`) }).knowledge);
  expect(adviceOf('$TUNING')).toContain('has the unknown variable TUNING');
  expect(adviceOf('hunter2')).toContain('has a part that was not understood');
  expect(adviceOf('hunter2')).not.toContain('hunter2');
});

test('the refusal names the variable that hides the members, and where Compose finds it', async () => {
  const { exitCode, printed } = await importing(compose('command: etcd --initial-cluster $CLUSTER'), '--no-run');
  expect(printed).toMatch(/unknown variable in \$CLUSTER.*\.env/);
  expect(exitCode).toBe(2);
});
