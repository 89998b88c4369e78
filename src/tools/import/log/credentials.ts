/*
 * Hides passwords and tokens in the message of a log line. A diagnosis quotes such messages, and is meant to be passed on.
 *
 * A secret is recognised by the name before it, as in `password:"…"`, `token=…` or `--password …`, or else by its own shape, as a
 * JWT is. A value that is a file's path or the beginning of an error stays, since it tells the user what to repair.
 */

import { HIDDEN, withoutSecrets } from '../../../words/address.ts';

/** How the name of a secret ends: `hashedPassword`, `simple_token`, `AWS_SECRET_ACCESS_KEY`. `token-file` is no such name. */
const NAME = String.raw`(?<name>pass(?:word|wd|phrase)|[_-]pass|\bpass(?==)|\bpwd|token|secret|credentials?|(?:secret|access|api)[_-]?key)`;
/** A value in quotes, which are escaped if the message quotes another text. A truncated line may lack the closing quote. */
const QUOTED = String.raw`(?<quote>\\*["'${'`'}])(?<inQuotes>.*?)(?=(?<!\\)\k<quote>|$)`;
/** A value without quotes ends at a blank, without the punctuation before that, or at the next setting that is a path. */
const BARE = String.raw`(?<bare>\S+?)(?=[\\"',.:;>)\]}]{0,8}(?:\s|$)|,[\w-]{3,40}=[./])`;
/** What stands between a name and its value: `:`, `=` or `=>`, or only a blank if quotes follow or the name is a flag. */
const SEPARATOR = String.raw`(?:\\*["'])?\s?(?:=>|[:=])\s*|\s+(?=\\*["'])|(?<=(?<!\S)--?[\w-]{1,60})\s+(?!-)`;
const NAMED_VALUE = new RegExp(`${NAME}(?<separator>${SEPARATOR})(?:${QUOTED}|${BARE})`, 'gis');

/** A password without quotes may have blanks. It ends with its clause, or at the next name with a value. */
const PASSPHRASE = /(pass(?:word|wd|phrase) ?[:=] *\*{3})(?: +(?![\w-]+[:=]|-)[^\s"',;:<>()[\]{}\\]+)+/gi;

/** Several folders, or a key file's extension. A token in base64 may begin with a slash too, but not with a folder's name. */
const PATH = /^(?:(?:\.{0,2}|~)\/[a-z._-]+\/[\w./@-]+|[\w.:/\\~-]+\.(?:key|pem|crt|pub|txt|csv|json|ya?ml|conf|env))$/;
/** The first words of Go's and etcd's errors, as in `failed to get token: context deadline exceeded`. */
const ERROR_START =
  /^(?:auth|authentication|cannot|connection|context|could|crypto\/\w+|dial|EOF|error|etcdserver|expired|failed|invalid|key|missing|no|not|open|permission|read|rpc|signature|stat|the|timed|tls|token|unable|unexpected|user|x509)$/i;
/** What precedes the name in `failed to read password: …` or `error reading the password: …`. */
const ATTEMPT = /(?:\b(?:to|not|cannot) \w+|\wing) (?:\w+ )?$/;
/** Values that say that there is no secret, and the kinds of token that etcd's --auth-token names before the paths of its keys. */
const NO_SECRET = /^(?:|<nil>?|true|false|simple|jwt(?:,.*)?)$/;

/** Secrets that need no name. What the first group matches stays. */
const SHAPES: readonly RegExp[] = [
  /(\bauthorization\W{1,6}(?:bearer|basic) |\bbearer (?!tokens?\b|auth))[\w.~+/=-]+/gi,
  // A JWT, and etcd's simple token: 16 letters and a Raft index.
  /()\b(?:eyJ[\w-]{8,}\.[\w.-]+|(?=[a-z]*[A-Z])[A-Za-z]{16}\.\d+\b(?!\.\d))/g,
  // The join token of K3s and RKE2, a bootstrap token of kubeadm, and a bcrypt hash.
  /()(?:\bK10[\da-f]{64}::[^\s"'\\]+|(?<![\w.-])[a-z\d]{6}\.(?=[a-z]*\d)[a-z\d]{16}(?![\w-]|\.\w)|\$2[aby]\$\d\d\$[\w./]+)/g,
  // A word after `token` or `password` that is not English, since it has both letters and digits or mixes cases.
  /(\b(?:[Tt]oken|[Pp]assword) (?:is |was )?)(?=[\w+=-]*(?:[a-z][A-Z]|[A-Za-z]\d|\d[A-Za-z]))[\w+=-]{6}[^\s"',;:\\]*/g,
  // `NAME:PASSWORD` for etcdctl or curl, and the login in a MySQL address, which K3s takes for its datastore.
  /((?:--user(?:[= ]|\\?["'], ?)|(?<![\w-])-u |ETCDCTL_USER\\?["']?(?:=|: ?))\\?["']?[^\s:"']+:)[^\s"']+/g,
  /((?<![\w.-])[\w.-]+:)(?!\/\/)[^\s"']{1,200}(?=@(?:tcp|unix)\()/g,
  /(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(?=-----END|$)/gs,
];

/** Most messages have none of these, which saves time in a log with millions of warnings. */
const MAY_HAVE_SECRET =
  /discover|pass|pwd|token|secret|credential|key[\\"' :=-]|bearer|basic|user|-u |eyJ|K10|\$2|@|\?|[a-z]{16}\.\d|\.[a-z\d]{16}/i;

/** Replaces each password and token in a message with `***`. */
export function withoutCredentials(message: string): string {
  if (!MAY_HAVE_SECRET.test(message)) return message;
  let text = message;
  for (const shape of SHAPES) text = text.replace(shape, `$1${HIDDEN}`);
  // The path of a discovery URL is a token, with which anyone can join the cluster.
  if (/discover/i.test(text)) text = text.replace(/(https?:\/\/[^\s/"]+\/)[\w/-]*[\w-]{8}/g, `$1${HIDDEN}`);
  return withoutNamedValues(withoutSecrets(text)).replace(PASSPHRASE, '$1');
}

function withoutNamedValues(text: string): string {
  let [shown, position] = ['', 0];
  NAMED_VALUE.lastIndex = 0;
  for (let match = NAMED_VALUE.exec(text); match !== null; match = NAMED_VALUE.exec(text)) {
    const { name = '', separator = '', inQuotes, bare } = match.groups!;
    const value = inQuotes ?? bare!;
    const end = match.index + match[0].length;
    // A password may be English too, as `open sesame` is, so the words before it must also be those of an error.
    const mayBeError = !/pass|pwd/i.test(name) || ATTEMPT.test(text.slice(Math.max(match.index - 40, 0), match.index));
    const isProse = bare !== undefined && /:\s/.test(separator) && mayBeError && ERROR_START.test(bare);
    if (isProse || PATH.test(value) || NO_SECRET.test(value)) {
      // The value may itself be a name, as in `invalid token: token: abc`.
      NAMED_VALUE.lastIndex = end - value.length;
      continue;
    }
    shown += text.slice(position, end - value.length) + HIDDEN;
    position = end;
  }
  return shown + text.slice(position);
}
