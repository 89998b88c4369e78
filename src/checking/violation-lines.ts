/*
 * Lays out the text of a violation for a reader. The text about a wrong response is stored as one sentence, which has a reason,
 * the *calls* that contradict each other, and perhaps *remarks* about what was expected:
 *
 *     REASON: client1: put k1 = "v1" -> revision 2; client2: range k1 -> revision 1: 0 keys; by the log, range k1 must give ...
 *
 * The sentence is divided here, and not where it is written, so that the counterexamples of earlier releases get the same layout.
 */

/** The punctuation before a call. A call has a client's name, the kind of request, and later an arrow. */
const BEFORE_CALL =
  /[:;] (?=[^\s:;]+: (?:range|put|delete-range|txn|lease-[a-z-]+|compact|status|move-leader) (?:.* )?-> )/;

/** A response to a transaction has semicolons too, so a remark is recognised by how it begins. */
const BEFORE_REMARK = /; (?=by the log, |the first wrong change )/;

export interface ViolationParts {
  /** What is wrong. This is the whole text if the text quotes no calls. */
  readonly reason: string;
  /** Each request with its client and its response, in the order of the text. */
  readonly calls: readonly string[];
  readonly remarks: readonly string[];
}

export function violationParts(text: string): ViolationParts {
  const [finding = '', ...remarks] = text.split(BEFORE_REMARK);
  const [reason = '', ...calls] = finding.split(BEFORE_CALL);
  return calls.length === 0 ? { reason: text, calls, remarks: [] } : { reason, calls, remarks };
}

/** The reason, each call and each remark on a line of its own. The calls are indented. */
export function violationLines(text: string): string[] {
  const { reason, calls, remarks } = violationParts(text);
  return calls.length === 0 ? [reason] : [`${reason}:`, ...calls.map((call) => `  ${call}`), ...remarks];
}
