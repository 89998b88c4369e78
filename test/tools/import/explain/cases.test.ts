import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { emptyFolder, inFolder, inShell, invoke } from '../../../cli/invoke.ts';
import { imported, importing } from '../imported.ts';

const CASES = fileURLToPath(new URL('cases', import.meta.url));
const textOf = (name: string): string => readFileSync(join(CASES, name), 'utf8');
const explained = (files: string) => inFolder(CASES, () => invoke('import', ...files.split(' '), '--explain'));

describe('importing pasted logs and command output', () => {
  it.for<readonly [files: string, words: RegExp]>([
    ['no-quorum.log', /quorum is unknown.* at node-a, for at least 18 s down 192.0.2.12 and 192.0.2.13/],
    ['peers-dead.log', /Two members are unavailable.* Likely cause: 192.0.2.12 was down.* Also: 192.0.2.13 was down/],
    ['fatal.log', /Likely cause: this member exited with ".*no space left on device"/],
    ['removed.log', /Likely cause: a1\w+ was removed from the cluster/],
    ['certificate.log', /Likely cause: TLS connections failed: ".*bad certificate"/],
    ['clock.log', /Likely cause: the clocks of b2\w+ and this member differ by 4.2 min/],
    ['terminated.log', /Likely cause: node-a shut down.* No line shows that it is back.* look for the sender/],
    ['disk-then-step-down.log', /Likely cause: the disk of a1\w+ stalled for 1.6 s.* cut off or paused.* shared disk/],
    ['fsync-tail.txt', /stalls at times: .* 80 of 200,000 fsyncs took over 512 ms/],
    ['talos-two-nodes.log', /from cp-1 to cp-2.* the disk of cp-1 stalled for 4 s, from \S+ while it was the leader/],
    ['old-text.log', /stalled for 3.2 s, from \S+ while it was the leader. The leader changed once/],
    ['apiserver.log', /Inconclusive.* to 192.0.2.13:2379 timed out.* Add the log of the member at 192.0.2.13/],
    ['k0s.log', /Likely cause: the disk of node-a stalled for 2.5 s/],
    ['no-time.log', /stalled for 2.2 s, time unknown/],
    ['status-and-health.txt', /the health check of 192.0.2.11 took 2.1 s, and the others' 9.8 ms/],
    ['interleaved.log', /Likely cause: etcd-cp1 stalled for 4 s/],
    ['one-below-the-other.log', /Likely cause: etcd-cp1 stalled for 4 s/],
    ['leads-again.log', /leader 2779\w+ .*Inconclusive.* 2779\w+ lost the leadership, at 10:00:00.1/],
    ['cut-at-200.log', /7 × cut off.* stalled three times.* Seven lines are unknown or damaged/],
    ['wrapped-at-200.log', /7 × wrapped.* stalled three times.* The leader changed once/],
    ['whole.log whole-copy.log.gz', /stalled three times.* The leader changed once/],
    ['main.log', /Inconclusive: .* etcdctl endpoint status/],
    ['bad-disk', /the disk of x stalled four times.* once while it was the leader/],
    ['sre/cert.log', /One member has no leader.* Likely cause: .*certificate has expired/],
    ['sre/nospace.txt', /NOSPACE is active.* alarm list.* hashkv .* snapshot save .* defrag .* alarm disarm/],
    ['sre/text-format.log', /stalled for 2.9 s/],
    ['sre/paste.txt', /down 10.20.0.13.* disk of 10.20.0.11 stalled twice.* 12,643 entries.* 93 %.* Restart nothing/],
    ['sre/etcd.log sre/status.txt', /down 10.20.0.13.* disk of 10.20.0.11 stalled twice.* Restart nothing/],
    ['bind.log', /Likely cause: db-1 exited with "discovery failed: .* cannot assign requested address"(?!.*sender)/],
    ['resolver-down.log', /whether there is a quorum is unknown(?!.* down \w+ and).* Likely cause: DNS lookups failed/],
    ['wal-crc.log', /members unknown.* 1\. Copy every(?!.*ends the quorum).* replace it.* restore a snapshot/],
    ['etcdctl-wrong-name.txt', /State: Whether .* valid for 127.0.0.1, not 192.0.2.11.* 1\. Check etcdctl's/],
    ['one-unhealthy.txt', /no further member may fail.* unhealthy 192.0.2.23 .* this shows a problem/],
    ['two-leaders.txt', /leader disputed.* 192.0.2.11 and 192.0.2.13 each .* term 3 and index 214 .* 7,906 entries/],
    ['diverged-revisions.txt', /data differ: .* revision 6811250 [\w ]+ at 192.0.2.13\..* 1\. Copy every.* hashkv/],
    ['both-alarms.txt', /Likely cause: .*\(CORRUPT\), so reads may be wrong.* 1\. Copy(?!.*(?:disarm|compact|defrag))/],
    ['corruption.log', /^(?!.*does not know).* Likely cause: the members' data differ.* 1\. Copy every/],
    ['join-fails.log', /Likely cause: node-2 could not reach 192.0.2.10:2380 to join(?!.*sender)/],
    ['warning-then-stop.log', /Inconclusive.* shut down.* right after "the flux capacitor is gone(?!.*sender)/],
    ['slow-snapshot.log', /a snapshot of 81 MB for 90 s.* link or the receiver/],
    ['k3s-traces.log', /Inconclusive.*was slow: .*GuaranteedUpdate etcd3/],
    ['two-members.log', /What happened at b2\w+: no log/],
    ['scrapes-3.7 --for 60s', /m3 takes 900 ms for a Put/],
  ])('gives the expected diagnosis for %s', async ([files, words]) => {
    const printed = (await explained(files)).stdout.replace(/\s+/g, ' ');
    expect(printed).toMatch(words);
    expect(printed).not.toMatch(/All clear|no problem|fast enough|force-new-cluster/);
  });

  it.for([
    ['3.6.4', 0],
    ['3.7.1', 1],
  ] as const)('with an experimental flag on etcd %s produces %i warnings', ([version, count]) => {
    const status = textOf('one-unhealthy.txt').replaceAll('3.5.16', version);
    const { warnings } = imported({ status, command: 'etcd --name=a --experimental-snapshot-catchup-entries=9000\n' });
    expect(warnings.filter((each) => each.includes('has no experimental-snapshot'))).toHaveLength(count);
  });

  it('fails if the logs come from two clusters', async () => {
    expect((await explained('main.log events.log')).stderr.replace(/\s+/g, ' ')).toMatch(
      /^error: .* 7a11c0ffee000001 in main.log; 7a11c0ffee000002 in events.log hint: /,
    );
  });

  it('attributes interleaved lines without prefixes to an unknown member', async () => {
    const { printed } = await importing({ 'all.log': textOf('interleaved.log').replace(/^[^{]*/gm, '') }, '--explain');
    expect(printed).toMatch(/Who wrote four lines.* Likely cause: an unknown member stalled for 4 s/);
  });

  it('quotes unknown warnings, and escapes them in the HTML report', async () => {
    const odd = JSON.stringify({ level: 'error', caller: 'mvcc/x.go:1', msg: '<script>odd</script>' });
    const { printed, folder } = await importing({ 'a.log': `${odd}\n` }, '--report', 'a.html');
    expect(printed).toMatch(/1 × a.log:1: "<script>odd<\/script>".* Inconclusive/);
    const page = readFileSync(join(folder, 'a.html'), 'utf8');
    const texts = ['Inconclusive: this is not enough', '&lt;script&gt;odd', '<script>odd'];
    expect(texts.map((text) => page.includes(text))).toEqual([true, true, false]);
  });

  it('exits with a hint if the input is too large for the heap', { tags: 'bash' }, async () => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, 'big.log'), textOf('no-time.log').repeat(400_000));
    const { stderr } = await inShell(
      'NODE_OPTIONS=--max-old-space-size=50 etcdsim import big.log --explain; echo "exit $?" >&2',
      { cwd },
    );
    expect(stderr).toMatch(/too large for Node's heap.*\nhint: [\s\S]*exit 2\n$/);
  });

  it('keeps disk faults on the same member after an election', () => {
    const { written } = imported(
      Object.fromEntries(['x', 'y', 'z'].map((name) => [name, textOf(`bad-disk/${name}.log`)])),
    );
    expect(written.faults).toMatchObject(Array(4).fill({ action: 'slow-disk', target: 'x' }));
  });
});

it.for(['root@cp-1:~# ', '[core@cp-1 ~]$', 'sh-5.1#', 'me@laptop ~ %'])(
  'import ignores the shell prompt %j on the last line',
  async (prompt) => {
    const file = join(emptyFolder(), 'paste.txt');
    const outputWith = async (end: string) => {
      writeFileSync(file, textOf('status-and-health.txt') + end);
      return (await invoke('import', file, '--explain')).stdout;
    };
    expect(await outputWith(`${prompt}\n`)).toBe(await outputWith(''));
  },
);
