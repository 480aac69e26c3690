import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Logger } from '../logger/logger.js';

/** A request listener for `node:http`, which is also middleware for Express. It answers every request that it gets. */
export type HttpHandler<Request extends IncomingMessage = IncomingMessage> = (
  request: Request,
  response: ServerResponse,
) => void;

export interface HttpHandlerOptions<Request extends IncomingMessage = IncomingMessage> {
  /**
   * Called first for each request. Any result but `true` is answered with 403, and an error with 500. By default, only
   * callers on loopback that ask for a loopback name are allowed. Proxies and the pages of other hosts are refused.
   */
  readonly authorize?: (request: Request) => boolean | Promise<boolean>;
}

/** An authorized GET request. */
export interface HttpExchange<Request extends IncomingMessage = IncomingMessage> {
  readonly request: Request;
  readonly response: ServerResponse;
  /** Below the mount point in Express, otherwise the whole path. Not decoded. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
}

/** An error whose message may be shown to the client. */
export class HttpRefusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

interface HttpHandlerDeps<Request extends IncomingMessage> {
  /** Writes the response, or throws an {@link HttpRefusal}. Other errors are logged and answered with 500. */
  readonly serve: (exchange: HttpExchange<Request>) => Promise<void>;
  readonly logger: Logger;
}

const NOT_LOCAL =
  'permission denied: other hosts need the option authorize; behind a login, pass { authorize: () => true }';

const PROXY_HEADER = /^(?:forwarded$|via$|x-forwarded-|x-(?:real|client)-ip$|(?:cf-connecting|true-client)-ip$)/;
const LOCAL_NAME = /^(?:localhost|127\.\d+\.\d+\.\d+|0\.0\.0\.0|\[::1?\])$|\.localhost$/;

const isLocalUrl = (url: string): boolean => URL.canParse(url) && LOCAL_NAME.test(new URL(url).hostname);

/**
 * Whether a request is local. The headers are checked too, because a proxy or a browser on this machine can act for
 * another host, whose name is then in `Host` or `Origin`.
 */
const isLocal = ({ socket, headers }: IncomingMessage): boolean =>
  /^(::ffff:)?127\.|^::1$/.test(socket.remoteAddress ?? '') &&
  !Object.keys(headers).some((name) => PROXY_HEADER.test(name)) &&
  isLocalUrl(`http://${String(headers[':authority'] ?? headers.host ?? 'localhost')}`) &&
  headers['sec-fetch-site'] !== 'cross-site' &&
  isLocalUrl(headers.origin ?? 'http://localhost');

/** Creates a handler for GET requests that checks access and never throws. @throws TypeError for invalid options */
export function createHttpHandler<Request extends IncomingMessage>(
  options: HttpHandlerOptions<Request>,
  { serve, logger }: HttpHandlerDeps<Request>,
): HttpHandler<Request> {
  // The options are validated, because a misspelled one would leave the handler open to every process on the machine.
  const isValid = ([key, value]: readonly [string, unknown]): boolean =>
    key === 'authorize' && typeof value === 'function';
  if (typeof options !== 'object' || !Object.entries(options).every(isValid)) {
    throw new TypeError('the only option of a handler is authorize, which must be a function');
  }
  const { authorize } = options;
  const answer = async (request: Request, response: ServerResponse): Promise<void> => {
    const gone = new AbortController();
    response.once('close', () => gone.abort());
    try {
      if (authorize === undefined && !isLocal(request)) throw new HttpRefusal(403, NOT_LOCAL);
      const verdict: unknown = authorize === undefined ? true : await authorize(request);
      if (verdict !== true) throw new HttpRefusal(403, 'permission denied');
      if (request.method !== 'GET') throw new HttpRefusal(405, 'only GET is allowed');
      // The client may have left before this handler was called, during the middleware in front of it.
      if (request.socket.destroyed) return;
      const [, path = '', search] = /^([^?]*)(.*)/s.exec(request.url ?? '') ?? [];
      await serve({ request, response, path, query: new URLSearchParams(search), signal: gone.signal });
    } catch (error) {
      if (gone.signal.aborted) return;
      if (!(error instanceof HttpRefusal)) logger.error('request failed', { error });
      refuse(response, error instanceof HttpRefusal ? error : new HttpRefusal(500, 'internal error'));
    }
  };
  return (request, response) => void answer(request, response);
}

function refuse(response: ServerResponse, { status, message }: HttpRefusal): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  response.writeHead(status, {
    'Content-Type': 'text/plain; charset=utf-8',
    'X-Content-Type-Options': 'nosniff',
    ...(status === 405 ? { Allow: 'GET' } : {}),
  });
  response.end(`${message}\n`);
}
