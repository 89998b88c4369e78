import { UsageError } from '../../../cli/failure.ts';
import { addressParts, HIDDEN, hiddenAddress } from '../../../words/address.ts';

const TIMEOUT_MS = 30_000;

/** An HTTP URL that may contain credentials. They are sent, but never shown: `toString` has only the origin and the path. */
export class Address {
  /** Without the login. */
  private readonly url: URL;
  /** User name and password, percent-decoded. */
  private readonly login: Buffer | undefined;
  /** Words of the login and of the query's values, which error messages must not show. */
  private readonly secrets: readonly string[];

  private constructor(url: URL, login: Buffer | undefined, secrets: readonly string[]) {
    this.url = url;
    this.login = login;
    this.secrets = secrets;
  }

  /**
   * @returns undefined if the text is not an HTTP or HTTPS URL
   * @throws UsageError if the end of its password is ambiguous
   */
  static read(text: string): Address | undefined {
    const parts = addressParts(text);
    if (parts === undefined) {
      throw new UsageError(
        `${hiddenAddress(text)}: expected a URL in which it is clear where the password ends`,
        'in a password or a path, write @ as %40, / as %2F, ? as %3F and # as %23',
      );
    }
    // `place` is the host, port and path; `tail` is the query and fragment.
    const { scheme, login, place, tail } = parts;
    if (!/^https?:/i.test(scheme) || !URL.canParse(scheme + place + tail)) return undefined;
    const url = new URL(scheme + place + tail);
    const pair = login ? percentDecoded(login.includes(':') ? login : `${login}:`) : undefined;
    const queryValues = tail.replace(/[?&#][^=&#]*=(?=[^=&])/g, ' ');
    const secretForms = [
      login,
      pair?.toString(),
      pair?.toString('base64'),
      queryValues,
      percentDecoded(queryValues).toString(),
    ];
    // A server that repeats a secret may escape it, which leaves its letters and digits as they are.
    const words = secretForms.flatMap((form) => form?.match(/[\p{L}\d]{3,}/gu) ?? []);
    const secrets = words.filter((word) => !place.includes(word));
    return new Address(url, pair, secrets);
  }

  get host(): string {
    return this.url.host;
  }

  get origin(): string {
    return this.url.origin;
  }

  get path(): string {
    return this.url.pathname;
  }

  /** Another path of the same server, with the same login. @param query replaces that of this address */
  at(path: string, query?: Readonly<Record<string, string>>): Address {
    const url = new URL(this.url);
    url.pathname = path;
    if (query !== undefined) url.search = new URLSearchParams(query).toString();
    return new Address(url, this.login, this.secrets);
  }

  toString(): string {
    return this.origin + this.path.replace(/^\/$/, '');
  }

  /** @throws UsageError if there is no response, or one with an error */
  async fetchText(): Promise<string> {
    const headers: Record<string, string> = this.login
      ? { authorization: `Basic ${this.login.toString('base64')}` }
      : {};
    try {
      const response = await fetch(this.url, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
      const text = await response.text();
      if (response.ok) return text;
      const status = `${response.status} ${this.redacted(response.statusText)}`.trim();
      throw new UsageError(`${this}: answers ${status}`, this.redacted(text).slice(0, 300) || undefined);
    } catch (error) {
      if (error instanceof UsageError) throw error;
      const reason = this.redacted(reasonOf(error));
      throw new UsageError(`${this}: ${reason}`, tlsHint(this, reason));
    }
  }

  /** Masks each word of a server's message that contains a secret. */
  private redacted(text: string): string {
    return text.replace(/\S+/g, (word) => (this.secrets.some((secret) => word.includes(secret)) ? HIDDEN : word));
  }
}

/** `%40` is `@`. A `%` without two hexadecimal digits stands for itself. */
function percentDecoded(text: string): Buffer {
  const pieces = text.split(/%([\da-f]{2})/i);
  return Buffer.concat(pieces.map((piece, i) => Buffer.from(piece, i % 2 === 0 ? 'utf8' : 'hex')));
}

function reasonOf(error: unknown): string {
  if ((error as Error).name === 'TimeoutError') return `no response in ${TIMEOUT_MS / 1000} s`;
  const cause = (error as Error).cause as NodeJS.ErrnoException | undefined;
  return cause?.message || cause?.code || (error as Error).message;
}

function tlsHint(address: Address, reason: string): string | undefined {
  if (!/certificate|tls|ssl/i.test(reason)) return undefined;
  return [
    "for a certificate authority of your own, set NODE_EXTRA_CA_CERTS; if the server wants a client's certificate, let curl read it:",
    `  curl --cacert ca.crt --cert client.crt --key client.key ${address} > m1.txt`,
  ].join('\n');
}
