/* Hides the secrets of URLs in a scenario's comments. Manifests, journals, reports and links all carry a scenario's text. */

import { CST, Lexer } from 'yaml';
import { HIDDEN, withoutSecrets } from '../words/address.ts';

/** The login of an address without a scheme, as in `bob:password@host`. An image's digest is none. */
const BARE_LOGIN = /(?<![\w/.:-])[\w.-]+:[^\s@/]{1,200}@(?!sha256:)(?=[\w[])/g;

const hide = (text: string): string => withoutSecrets(text).replace(BARE_LOGIN, `${HIDDEN}@`);

/** The same scenario, with every value in the same line and column. */
export function withoutCommentSecrets(text: string): string {
  if (hide(text) === text) return text;
  let result = '';
  let isScalar = false;
  // The tokens add up to the text, apart from markers. The token after the marker `scalar` is a value, even if it begins with `#`.
  for (const token of new Lexer().lex(text)) {
    const type: CST.TokenType | null = isScalar ? null : CST.tokenType(token);
    isScalar = type === 'scalar';
    if (type === 'comment') result += hide(token);
    else if (!isScalar && type !== 'doc-mode' && type !== 'flow-error-end') result += token;
  }
  return result;
}
