/* Splits URLs that users type, and hides the parts that may hold secrets: user name and password, query and fragment. */

/** A URL as it was typed, in parts. Nothing is decoded. */
export interface AddressParts {
  /** With its slashes: `https://`; empty if it was left out. */
  readonly scheme: string;
  /** `user:password`; undefined if there is none. */
  readonly login: string | undefined;
  /** Host, port and path. */
  readonly place: string;
  /** Query and fragment, from their `?` or `#` on. */
  readonly tail: string;
}

const SCHEME = /^(?:[a-z][a-z\d+.-]*:\/\/+|https?(?::\/*|\/+))/i;
const HOST = /^(?:\[[\da-f:.]+\]|[\p{L}\d_.-]+)(?::\d*)?$/iu;
const NUMERIC_HOST = /^(?:\[[\da-f:.]+\]|\d+(?:\.\d+){3}|localhost)(?::\d*)?$/i;

/**
 * Splits a URL, also one whose password has `@`, `/`, `?` or `#` without percent-encoding.
 *
 * @returns undefined if the end of the password is ambiguous
 */
export function addressParts(text: string): AddressParts | undefined {
  const scheme = SCHEME.exec(text)?.[0] ?? '';
  const rest = text.slice(scheme.length);
  const at = endOfLogin(rest);
  if (at === undefined) return undefined;
  const [, place, tail] = /^([^?#]*)(.*)$/s.exec(rest.slice(at + 1))!;
  return { scheme, login: at < 0 ? undefined : rest.slice(0, at), place: place!, tail: tail! };
}

/** @returns the index of the `@` before the host; -1 if there is no login; undefined if that is unclear */
function endOfLogin(text: string): number | undefined {
  const hostAfter = (at: number): string => /^[^/?#]*/.exec(text.slice(at + 1))![0];
  // By the URL standard, the login ends at the last `@` before the first `/`, `?` or `#`.
  const authority = hostAfter(-1);
  const standardAt = authority.lastIndexOf('@');
  const host = hostAfter(standardAt);
  // A later `@` may mean that the password contains one of these characters, as in `user:pa/ss@host`.
  const laterAts = [...text.matchAll(/@/g)].map(({ index }) => index).filter((at) => at > authority.length);
  if (laterAts.length === 0 || NUMERIC_HOST.test(host)) return standardAt;
  // An `@` in the value of a parameter, as in `?user=me@example.com`, ends no password.
  const isInQuery = (from: number, at: number): boolean => /[?#][\w.-]+=/.test(text.slice(from, at));
  const atsBeforeHost = laterAts.filter((at) => HOST.test(hostAfter(at)));
  const candidates = atsBeforeHost.filter((at) => !isInQuery(atsBeforeHost[0]!, at));
  const soleCandidate = candidates.length === 1 ? candidates[0] : undefined;
  // The later `@` wins if the standard reading gives no valid host, or if an IP address, localhost or host:port follows it.
  if (!HOST.test(host)) return soleCandidate;
  if (
    soleCandidate !== undefined &&
    (NUMERIC_HOST.test(hostAfter(soleCandidate)) || /:\d+$/.test(hostAfter(soleCandidate)))
  )
    return soleCandidate;
  // The standard reading wins for `example.com/a@b`, and if the later `@` is in a query. Anything else is ambiguous.
  const isDomain = standardAt < 0 && host.includes('.');
  return isDomain || isInQuery(0, laterAts[0]!) ? standardAt : undefined;
}

/** The placeholder for a secret. */
export const HIDDEN = '***';

/** `https://***@10.0.0.1:2379/metrics?***`; a URL without secrets stays as it is. */
export function hiddenAddress(text: string): string {
  const parts = addressParts(text);
  if (parts === undefined) return `${SCHEME.exec(text)?.[0] ?? ''}${HIDDEN}`;
  const { scheme, login, place, tail } = parts;
  // A password whose `@host` was forgotten stands where the port should be.
  const shown = place.replace(/^([^/:[]*:)(?!\d*(?:[/,]|$))[^/]*/, `$1${HIDDEN}`);
  return `${scheme}${login === undefined ? '' : `${HIDDEN}@`}${shown}${tail.length > 1 ? tail[0] + HIDDEN : tail}`;
}

/** A URL inside a text ends at a blank, a double quote or the next URL of a list, without the punctuation before that. */
const URL_IN_TEXT =
  /(?:\b[a-z][a-z\d+]{0,19}:\/\/|\bhttps?:\/)(?:(?!,(?:[\w.-]{1,63}=)?\w{1,20}:\/\/)[^\s"]){0,8000}/gi;

/** Hides the secrets of all URLs in a text. */
export function withoutSecrets(text: string): string {
  return text.replace(URL_IN_TEXT, (found) => {
    const address = found.replace(/(?:[,.:;')}>]|(?<!\[[\da-f:.]*)\]){1,8}$/i, '');
    return hiddenAddress(address) + found.slice(address.length);
  });
}

/** The login of an address without a scheme, as in `bob:password@host`. A `mailto:` link, a time of day and an image's digest are not logins. */
const BARE_LOGIN = /(?<![\w/.:-])(?!mailto:|\d\d?:\d\d?@)[\w.-]+:[^\s@/]{1,200}@(?!sha256:)(?=[\w[])/g;

/** Like `withoutSecrets`, for comments and descriptions, where it also hides such logins. */
export const hideInProse = (text: string): string => withoutSecrets(text).replace(BARE_LOGIN, `${HIDDEN}@`);
