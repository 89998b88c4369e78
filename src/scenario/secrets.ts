/* Hides the secrets of URLs in a scenario's comments, keys and values. Manifests, journals, reports and links all carry its text. */

import { CST, Lexer } from 'yaml';
import { HIDDEN, hideInProse, withoutSecrets } from '../words/address.ts';
import { isMap } from './path.ts';

/** Outside comments and the description, `a:b@c` is more likely a key prefix than a login. */
const hiderFor = (key: string): ((text: string) => string) => (key === 'description' ? hideInProse : withoutSecrets);

/** The same scenario, with its comments and its layout. */
export function withoutScenarioSecrets(text: string): string {
  // Escapes can disguise a URL: some programs write JSON with `https:\/\/`.
  if (!text.includes('\\') && hideInProse(text) === text) return text;
  let result = '';
  let isScalar = false;
  let previousScalar = '';
  // The tokens add up to the text, apart from markers. The token after the marker `scalar` is a value, even if it begins with `#`.
  for (const token of new Lexer().lex(text)) {
    const type: CST.TokenType | 'unquoted' | null = isScalar ? 'unquoted' : CST.tokenType(token);
    isScalar = type === 'scalar';
    if (type === 'comment') result += hideInProse(token);
    else if (type === 'unquoted' || type === 'single-quoted-scalar' || type === 'double-quoted-scalar') {
      result += hiddenScalar(token, type, hiderFor(previousScalar));
      previousScalar = token.replace(/["']/g, '');
    } else if (!isScalar && type !== 'doc-mode' && type !== 'flow-error-end') result += token;
  }
  return result;
}

function hiddenScalar(
  source: string,
  type: 'unquoted' | 'single-quoted-scalar' | 'double-quoted-scalar',
  hide: (text: string) => string,
): string {
  // A syntax error is reported later, by the parser.
  const value =
    type === 'unquoted' ? source : CST.resolveAsScalar({ type, source, offset: 0, indent: 0 }, true, () => {}).value;
  const hidden = hide(value);
  if (hidden === value) return source;
  if (type !== 'unquoted') return JSON.stringify(hidden);
  // Without quotes, a value that begins with `*` would be an alias.
  return hidden.startsWith(HIDDEN) ? `'${hidden.replaceAll("'", "''")}'` : hidden;
}

/** The same for a scenario as plain data. */
export function withoutSecretsInData(data: unknown, key = ''): unknown {
  if (typeof data === 'string') return hiderFor(key)(data);
  if (Array.isArray(data)) return data.map((each) => withoutSecretsInData(each));
  if (!isMap(data)) return data;
  return Object.fromEntries(
    Object.entries(data).map(([name, value]) => [withoutSecrets(name), withoutSecretsInData(value, name)]),
  );
}
