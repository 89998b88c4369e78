/*
 * Finds the *origin* of a log line: the host, pod or file that it comes from. The origin is in a prefix that a collector such
 * as journalctl or kubectl added, or in a heading or shell prompt above the line.
 */

/** ISO 8601, or syslog's form. */
const TIME =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d)?|[A-Z][a-z]{2} +\d\d? \d\d:\d\d:\d\d(?:\.\d+)?/;

/** What journalctl and syslog put before a message. */
export const SYSLOG = new RegExp(`^(?<prefix>.{0,80}?(?:${TIME.source}) \\S+ (?<unit>[\\w.@()/-]+)(?:\\[\\d+\\])?: )`);

/** The parts of a prefix that do not name the origin: times, CRI's marks, process ids, line numbers, and a quotation's `>`. */
const NOISE = new RegExp(
  `${TIME.source}|std(?:out|err) [PF]|\\[[ \\d.]+\\]|(?<![^\\s:])\\d+:|\\.(?:log|txt)\\b|[>|]|:(?=\\s|$)`,
  'g',
);

/**
 * Reads what a collector has put before a line.
 *
 * `kubectl logs --prefix` names the pod. In `HOST UNIT:` of syslog and `POD CONTAINER` of stern, the origin is the last word but one.
 * talosctl, pdsh, Compose and grep write only one word.
 */
export function prefixOf(prefix: string): { readonly origin: string; readonly time: string | undefined } {
  if (prefix === '') return { origin: '', time: undefined };
  const words = prefix.replace(NOISE, ' ').match(/[^\s[\]]*\w/g) ?? [];
  const origin = /\[pod\/([^/\]]+)\//.exec(prefix)?.[1] ?? words.at(-2) ?? words[0] ?? '';
  return { origin, time: TIME.exec(prefix)?.[0] };
}

/** The origin of the lines below a heading of `tail`, or below the command that printed them. @returns undefined for other lines */
export function originBelow(line: string): string | undefined {
  const file = /^==> (?:.*\/)?(.+?)(?:\.log|\.txt)? <==$/.exec(line)?.[1];
  if (file !== undefined || !isPrompt(line)) return file;
  return / logs .*?(?<!\S)(?:pod\/)?(\S*etcd\S+)/.exec(line)?.[1] ?? '';
}

/** Whether a line is a shell's prompt: with a command, or alone, as at the end of a paste. */
export const isPrompt = (line: string): boolean =>
  /^(?:\(\S+\) )?(?:\S*[@:~/]\S*(?: \S+)? ?|\[.*\]|\w*sh-[\d.]+)(?:[$#]|(?<!\d ?)%) *$/.test(line) ||
  /^(?:\S*|\[.*\])[$#%] +(?:sudo |\w+=\S+ )*(?:etcdctl|kubectl|oc|journalctl|docker|crictl|talosctl|curl|cat|tail|grep)\b/.test(
    line,
  );
