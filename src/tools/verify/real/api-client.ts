import { type ClientHttp2Session, connect, constants } from 'node:http2';

export interface ApiRequest {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly body?: object;
  readonly timeoutMs?: number;
}

export interface ApiResponse {
  /** The HTTP status code; 0 if there was no response. */
  readonly status: number;
  readonly text: string;
}

interface Access {
  readonly port: number;
  /** The API server's certificate. */
  readonly ca: string;
  readonly token: string;
}

/** One HTTP/2 connection to a kube-apiserver on 127.0.0.1, which is opened again when it has closed. It never retries. */
export class RealApiClient {
  private readonly access: Access;
  private session: ClientHttp2Session | undefined = undefined;

  constructor(access: Access) {
    this.access = access;
  }

  close(): void {
    this.session?.destroy();
  }

  /** @param onData gets the response as it arrives, instead of `text` */
  call(request: ApiRequest, onData?: (text: string) => void): Promise<ApiResponse> {
    const { method = 'GET', path, body, timeoutMs } = request;
    const { port, ca, token } = this.access;
    if (this.session === undefined || this.session.closed || this.session.destroyed) {
      this.session = connect(`https://127.0.0.1:${port}`, { ca, maxSessionMemory: 200 }).on('error', () => {});
    }
    const type = method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json';
    const headers = { authorization: `Bearer ${token}`, 'content-type': type };
    const stream = this.session.request({ ':method': method, ':path': path, ...headers }, { endStream: false });
    return new Promise((resolve) => {
      const response = { status: 0, text: '' };
      const giveUp = (): void => {
        resolve({ status: 0, text: 'deadline exceeded' });
        stream.close(constants.NGHTTP2_CANCEL);
      };
      const timer = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
      const append = (text: string): void => {
        response.text += text;
      };
      stream
        .setEncoding('utf8')
        .on('response', (received) => {
          response.status = received[':status'] ?? 0;
        })
        .on('data', onData ?? append)
        .on('error', ({ message }: Error) => Object.assign(response, { status: 0, text: message }))
        .on('close', () => {
          clearTimeout(timer);
          resolve(response);
        })
        .end(body && JSON.stringify(body));
    });
  }
}
