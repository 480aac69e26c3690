// Traefik exports its access log with OpenTelemetry. Unlike a file or a pipe, that stores no query, which releases before
// 3.7.3 cannot leave out, and it drops what the controller does not take in time.
import type { Logger } from '@steppe/runtime';
import { frame } from '@steppe/runtime/grpc/internal';
import { readBody } from '@steppe/runtime/http/internal';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createHttp2Server, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { gunzipSync } from 'node:zlib';
import { decodeAccessRecords } from './access-records.js';
import type { RequestLog } from './request-log.js';

const MAX_BATCH_BYTES = 32 * 2 ** 20;
/** That of a message of gRPC, whose first byte says whether it is compressed. */
const HEADER_BYTES = 5;

/** Takes the records of the proxy on one socket, and answers the node's agent on another. */
export class RequestLogServer {
  readonly #log: RequestLog;
  readonly #exportQueue: number;
  readonly #logger: Logger;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #receiver = createHttp2Server()
    .on('session', (session) => this.#accept(session))
    .on('stream', (stream: ServerHttp2Stream) => void this.#receive(stream));
  readonly #answerer = createServer(({ url = '' }, response) => {
    const [status, body] = this.#answer(new URL(url, 'http://controller'));
    response.writeHead(status).end(body);
  });

  /** @param exportQueue - the number of records that the proxy holds back at most */
  constructor(log: RequestLog, exportQueue: number, logger: Logger) {
    this.#log = log;
    this.#exportQueue = exportQueue;
    this.#logger = logger;
  }

  async listen(paths: { readonly proxy: string; readonly agent: string }): Promise<void> {
    for (const path of Object.values(paths)) rmSync(path, { force: true });
    await once(this.#receiver.listen(paths.proxy), 'listening');
    await once(this.#answerer.listen(paths.agent), 'listening');
  }

  close(): void {
    this.#receiver.close();
    this.#answerer.close().closeAllConnections();
    for (const session of this.#sessions) session.destroy();
  }

  #accept(session: ServerHttp2Session): void {
    // What was lost while the proxy was away is in the period of the figures too.
    if (this.#log.hasStarted) this.#log.miss();
    this.#sessions.add(session.once('close', () => this.#sessions.delete(session)));
  }

  async #receive(stream: ServerHttp2Stream): Promise<void> {
    stream.on('error', () => undefined);
    try {
      const body = await readBody(stream.iterator({ destroyOnReturn: false }), MAX_BATCH_BYTES);
      const message = body.subarray(HEADER_BYTES);
      if (message.length !== body.readUInt32BE(1)) throw new Error('the proxy has given up on a batch');
      const records = decodeAccessRecords(
        body[0] === 0 ? message : gunzipSync(message, { maxOutputLength: MAX_BATCH_BYTES }),
      );
      this.#log.add(records);
      // The proxy drops records only from a full queue, which it then sends as one batch.
      if (records.length >= this.#exportQueue) this.#log.miss();
    } catch (error) {
      this.#log.miss();
      this.#logger.warn('failed to read requests from the proxy', { error });
    }
    if (stream.destroyed || stream.closed) return;
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).end(frame(Buffer.alloc(0)));
  }

  #answer({ pathname, searchParams }: URL): readonly [status: number, body: string] {
    // The health check of the ingress is a request too, so a proxy that reports at all has done so.
    if (!this.#log.hasStarted || this.#sessions.size === 0) return [503, 'the proxy is not reporting its requests'];
    const [app, after, limit] = ['app', 'after', 'limit'].map((name) => searchParams.get(name) ?? '');
    const reply =
      pathname === '/traffic'
        ? this.#log.traffic(app ?? '')
        : this.#log.lines(app ?? '', after ?? '', limit ? Number(limit) : Infinity);
    return reply === undefined ? [404, 'the ingress has no route to this app'] : [200, JSON.stringify(reply)];
  }
}
