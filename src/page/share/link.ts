/*
 * Encodes a run for a shareable URL, and decodes such links, which are untrusted. The *packed* form is a format digit,
 * followed by base64url(deflate(JSON)) of [version, atS, text, pinned?, question?, hidesAnswer?, sweep?].
 */
import { withWritten } from '../../explain/sentence/splice.ts';
import { namedFiles, parseScenario } from '../../scenario/parse.ts';
import { type KeyPath, valueAt } from '../../scenario/path.ts';
import { withoutScenarioSecrets } from '../../scenario/secrets.ts';
import { readForm, type SweepForm } from '../sweep/form.ts';

/** What a link opens: a run and a moment of it, or a sweep of its scenario. */
export interface SharedRun {
  /** The scenario as YAML. */
  readonly text: string;
  /** The playback position, in seconds since the workload started. Saved reports store this field by name. */
  readonly atS: number;
  /** The scenario that it is compared with, if one was pinned. */
  readonly pinned?: string | undefined;
  /** Whether an edit of a shared setting changes the pinned scenario too. */
  readonly isPaired?: boolean;
  /** The version of etcdsim that made the link. */
  readonly version: string;
  /** The sender's question. */
  readonly question?: string;
  /** Whether the answer to the question is hidden until the reader asks for it. */
  readonly hidesAnswer?: boolean;
  /** The sweep that is shown in place of the run. Only its types have been checked: `planOf` checks its values. */
  readonly sweep?: SweepForm | undefined;
}

/** The maximum length of a question. */
export const MAX_QUESTION = 200;

/** A link that cannot be opened. The message is meant for whoever clicked it. */
export class BadLink extends Error {
  override readonly name = 'BadLink';
}

/** The maximum length of a link's packed part. Browsers and chats cut longer ones anyway. */
const MAX_LINK = 32_000;
/** The limit for the unpacked text: over ten times the longest built-in scenario. */
const MAX_CONTENT_BYTES = 64_000;
/** Every packed part begins with it, so that later formats can be told apart. */
const FORMAT = '2';
/** In this format, scenarios without a version meant etcd 3.5. */
const FIRST_FORMAT = '1';
/** Begins the pinned scenario of a paired comparison. To earlier pages, it is a comment. */
const PAIRED = '# etcdsim: paired\n';

/** What others may see of a run. */
export function withoutSecrets(run: SharedRun): SharedRun {
  return { ...run, text: withoutScenarioSecrets(run.text), pinned: run.pinned && withoutScenarioSecrets(run.pinned) };
}

/** Packs a run into characters that a URL may contain. */
export async function packRun(run: SharedRun): Promise<string> {
  const { text, atS, pinned = '', version, question = '', hidesAnswer, sweep } = withoutSecrets(run);
  // Earlier pages ignore the items that they do not know, and take an empty text for none. So they still open the run.
  const more: unknown[] = [];
  if (pinned || question || sweep) more.push(pinned && run.isPaired ? PAIRED + pinned : pinned);
  if (question || sweep) more.push(question, hidesAnswer ? 1 : 0);
  if (sweep) more.push(sweep);
  const content = JSON.stringify([version, Math.round(atS * 1000) / 1000, text, ...more]);
  const bytes = new TextEncoder().encode(content);
  const packed = await readAll(through(bytes, new CompressionStream('deflate')), Number.POSITIVE_INFINITY);
  return FORMAT + packed.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** @throws BadLink if it is damaged, too large, from a later version, or names files */
export async function unpackRun(packed: string): Promise<SharedRun> {
  if (packed.length > MAX_LINK) throw new BadLink('This link is too long to be opened.');
  if (/^[3-9]/.test(packed))
    throw new BadLink('This link was made by a later version of etcdsim. Open it with that version.');
  const isOld = packed.startsWith(FIRST_FORMAT);
  if (!isOld && !packed.startsWith(FORMAT)) throw new BadLink(DAMAGED);
  const run = readContent(await unpackText(packed.slice(FORMAT.length)));
  for (const text of [run.text, run.pinned ?? '']) {
    const file = fileIn(text);
    if (file !== undefined) {
      throw new BadLink(
        `This link's scenario needs the file "${file}", and links cannot carry files. Ask for a report instead.`,
      );
    }
  }
  if (!isOld) return run;
  return { ...run, text: withFormerReleases(run.text), pinned: run.pinned && withFormerReleases(run.pinned) };
}

const DAMAGED = 'This link is damaged. Perhaps its end was cut off when it was copied.';

async function unpackText(base64: string): Promise<string> {
  try {
    const stream = through(
      Uint8Array.fromBase64(base64, { alphabet: 'base64url' }),
      new DecompressionStream('deflate'),
    );
    return new TextDecoder('utf-8', { fatal: true }).decode(await readAll(stream, MAX_CONTENT_BYTES));
  } catch (error) {
    throw error instanceof BadLink ? error : new BadLink(DAMAGED);
  }
}

function readContent(content: string): SharedRun {
  let value: unknown;
  try {
    value = JSON.parse(content);
  } catch {
    throw new BadLink(DAMAGED);
  }
  const [version, atS, text, pinned, question, hidesAnswer, storedSweep] = Array.isArray(value)
    ? (value as unknown[])
    : [];
  const isValid =
    typeof version === 'string' &&
    version.length <= 40 &&
    Number.isFinite(atS) &&
    typeof text === 'string' &&
    (pinned === undefined || typeof pinned === 'string') &&
    (question === undefined || (typeof question === 'string' && question.length <= MAX_QUESTION));
  if (!isValid) throw new BadLink(DAMAGED);
  const sweep = readForm(storedSweep);
  if (storedSweep !== undefined && sweep === undefined) throw new BadLink('The sweep in this link is damaged.');
  const asked = question ? { question, hidesAnswer: hidesAnswer === 1 } : {};
  const beside = pinned?.startsWith(PAIRED)
    ? { pinned: pinned.slice(PAIRED.length), isPaired: true }
    : { pinned: pinned || undefined };
  return { version, atS: Number(atS), text, ...beside, ...asked, sweep };
}

/** A file that a scenario names: a plug-in, a recording or a model. Models that ship have names without a dot. */
function fileIn(text: string): string | undefined {
  const files: string[] = [];
  const fileProblem = (_: unknown, file: string): undefined => {
    if (/[./\\]/.test(file)) files.push(file);
  };
  parseScenario(text, 'link', { fileProblem });
  const { plugIns, chosen } = namedFiles(text, 'link');
  return plugIns[0] ?? chosen[0]?.file ?? files[0];
}

function through(bytes: Uint8Array, transform: CompressionStream | DecompressionStream): ReadableStream<Uint8Array> {
  const source = new ReadableStream({
    start(controller) {
      controller.enqueue(bytes);
      controller.close();
    },
  });
  return source.pipeThrough(transform);
}

/** Reads no more than `maxBytes` bytes, however large the whole would be. */
async function readAll(stream: ReadableStream<Uint8Array>, maxBytes: number): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  const reader = stream.getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) {
    length += next.value.length;
    if (length > maxBytes) {
      await reader.cancel();
      throw new BadLink('The scenario in this link is too large to be opened.');
    }
    parts.push(next.value);
  }
  const all = new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/**
 * Writes down which releases a scenario meant in the first format of links. Since then, others are the default.
 *
 * @returns the same text if it names them, or has an error
 */
function withFormerReleases(text: string): string {
  const parsed = parseScenario(text, 'link');
  if (!parsed.ok) return text;
  const isMissing = (path: KeyPath): boolean => valueAt(parsed.document, path) === undefined;
  const etcd: KeyPath = ['cluster', 'version'];
  const kubernetes: KeyPath = ['workload', 'version'];
  const dated = isMissing(etcd) ? withWritten(text, etcd, '3.5') : text;
  const needsKubernetes = parsed.scenario.workload.kind === 'kubernetes' && isMissing(kubernetes);
  return needsKubernetes ? withWritten(dated, kubernetes, '1.20') : dated;
}
