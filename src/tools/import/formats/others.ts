import type { ParsedInput } from '../parsed-input.js';
import type { InputFormat } from './format.js';

/** Common outputs that `import` cannot use: a pattern that recognises each, and a message that says what to provide instead. */
const OTHERS: readonly (readonly [RegExp, string])[] = [
  [
    /^(?:PASS|FAIL): Throughput (?:is|too low)|^(?:PASS: )?Slowest request took/m,
    'the output of `etcdctl check perf`, which has no settings; scrape the members while it runs',
  ],
  [
    /^\s*Slowest:\s+[\d.]+ secs\.[\s\S]{0,200}Requests\/sec:/m,
    "the output of etcd's `benchmark`, which has no settings; scrape the members while it runs",
  ],
  [
    /^NODE +MEMBER +DB SIZE\b/m,
    'the output of `talosctl etcd status`; add `etcdctl endpoint status`, or the scrapes of the members',
  ],
  [
    /^(?:"?sep=."?\n)?"?Time"?[,;\t].*\n"?(?:\d{4}-\d\d-\d\d|\d{13})/,
    "a CSV export of Grafana, whose values are computed from metrics; use --prometheus, or save Prometheus's own response",
  ],
  [/"apiVersion": ?"audit\.k8s\.io\//, "an API server's audit log; add that server's /metrics instead"],
];

export const otherOutput: Pick<InputFormat, 'read' | 'longest'> = {
  read(text, source) {
    const start = text.slice(0, 20_000);
    const found = OTHERS.find(([pattern]) => pattern.test(start));
    return found && [{ kind: 'unused', source, why: found[1] }];
  },
};

/** In a manifest, a unit or a command line; not in a comment. */
const ETCD_SERVERS =
  /^[^#\n]*?(?:--|["'\s])etcd-servers(?:=|"?,?\s+(?:- )?"?)(?<urls>(?:https?|unixs?):\/\/[^\s"'\\]+)/m;
const ADVERTISE_ADDRESS = /^[^#\n]*?(?:--|["'\s])advertise-address(?:=|"?,?\s+(?:- )?"?)(?<address>[\da-f.:]+)/im;
/** The host of a URL, without the brackets of IPv6. */
const HOST = /\/\/\[?(?<host>(?<=\[)[^\]]+|[^:/[]+)/;
const LOCAL = /^unix|\/\/(?:127\.[\d.]+|localhost|\[::1\])(?::|$)/;

/** What kube-apiserver's `--etcd-servers` says, in whatever text it stands. */
export function etcdServersIn(text: string, source: string): readonly ParsedInput[] {
  const value = text.includes('etcd-servers') ? ETCD_SERVERS.exec(text)?.groups?.['urls'] : undefined;
  if (value === undefined) return [];
  const urls = value.split(',').filter((url) => url !== '');

  // A stacked API server knows one member, on its own machine. It may name that by the machine's address.
  const ownAddress = ADVERTISE_ADDRESS.exec(text)?.groups?.['address'];
  const isOwn = (url: string): boolean =>
    LOCAL.test(url) || (ownAddress !== undefined && HOST.exec(url)?.groups?.['host'] === ownAddress);
  const isStacked = urls.length === 1 && isOwn(urls[0]!);
  return [{ kind: 'topology', source, topology: isStacked ? 'stacked' : 'external', urls, why: undefined }];
}
