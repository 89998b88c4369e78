import type { InputFormat } from './format.ts';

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
    "a Grafana CSV export, whose values are computed from metrics; use --prometheus, or save Prometheus's own response",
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
