import { existsSync } from 'node:fs';
import { HIDDEN, hiddenAddress, hideInProse, withoutSecrets } from '../words/address.ts';

/** A command line without the secrets of its URLs. */
export interface HiddenArguments {
  readonly args: readonly string[];
  /** Gives an argument, or the value of an option, as it was typed. */
  revealed(value: string): string;
}

/** Matches a URL: with a scheme, even a mistyped one; or without: `bob:password@host`, `host:2379/metrics?token=1`. */
const ADDRESS =
  /^(?:\s*[a-z][a-z\d+.-]*:\/\/|https?[:/]\/|[^\s:/\\=]*:(?![/\\])\S*@[\w[]|[\w.-]+(?::\d+(?:\/[^\s?#]*)?|\.[a-z\d]+\/[^\s?#]*)[?#]\S)/i;

/**
 * Takes the secrets out of a command line before anything reads it, so that no message and no file can repeat them. Only the code
 * that sends a request asks for them again.
 */
export function hideSecrets(given: readonly string[]): HiddenArguments {
  const originals = new Map<string, string>();
  const hide = (value: string): string => {
    if (!/[@?#]|:\//.test(value) || existsSync(value)) return value;
    const isAddress = ADDRESS.test(value);
    const hideInText = value.startsWith('description=') ? hideInProse : withoutSecrets;
    const redacted = isAddress ? hiddenAddress(value.trim()) : hideInText(value);
    if (redacted === value.trim() || redacted === value) return value;
    // URLs that differ only in their secrets have to stay different.
    let unique = redacted;
    for (let i = 2; (originals.get(unique) ?? value) !== value; i++) unique = redacted.replace(HIDDEN, `${HIDDEN}${i}`);
    originals.set(unique, value);
    return unique;
  };
  const args = given.map((argument) => {
    // `--flag=value`, and `path=value` after `--set`.
    const [, flag = '', path = '', value = ''] = /^(--[\w-]+=)?([\w.[\]-]+=(?=\w+:\/\/))?(.*)$/s.exec(argument)!;
    return flag + path + hide(value);
  });
  return { args, revealed: (value) => originals.get(value) ?? value };
}
