// Traefik exports its access log with OpenTelemetry. A file would store the queries of requests, which releases before
// 3.7.3 cannot leave out. The exporter stores nothing, and drops what the controller does not take in time.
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
/** The header of a gRPC message: one byte that says whether it is compressed, and four for its length. */
const HEADER_BYTES = 5;

/** Receives the proxy's access log on one socket, and answers the queries of the node's agent on another. */
export class RequestLogServer {
  readonly #log: RequestLog;
  readonly #exportQueue: number;
  readonly #logger: Logger;
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #receiver = createHttp2Server()
    .on('session', (session) => this.#accept(session))
    .on('stream', (stream: ServerHttp2Stream) => void this.#receive(stream));
  readonly #queryServer = createServer(({ url = '' }, response) => {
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
    await once(this.#queryServer.listen(paths.agent), 'listening');
  }

  close(): void {
    this.#receiver.close();
    this.#queryServer.close().closeAllConnections();
    for (const session of this.#sessions) session.destroy();
  }

  #accept(session: ServerHttp2Session): void {
    // A new connection means that the proxy was cut off, and may have dropped records meanwhile.
    if (this.#log.hasStarted) this.#log.recordLoss();
    this.#sessions.add(session.once('close', () => this.#sessions.delete(session)));
  }

  async #receive(stream: ServerHttp2Stream): Promise<void> {
    // A broken stream also fails the read below, which records the loss.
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
      if (records.length >= this.#exportQueue) this.#log.recordLoss();
    } catch (error) {
      this.#log.recordLoss();
      this.#logger.warn('failed to read requests from the proxy', { error });
    }
    if (stream.destroyed || stream.closed) return;
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).end(frame(Buffer.alloc(0)));
  }

  #answer({ pathname, searchParams }: URL): readonly [status: number, body: string] {
    // The ingress's health check is logged too, so even a proxy without visitors reports at once.
    if (!this.#log.hasStarted || this.#sessions.size === 0) return [503, 'the proxy is not reporting its requests'];
    const app = searchParams.get('app') ?? '';
    const after = searchParams.get('after') ?? '';
    const limit = Number(searchParams.get('limit') || Infinity);
    const reply = pathname === '/traffic' ? this.#log.traffic(app) : this.#log.lines(app, after, limit);
    return reply === undefined ? [404, 'the ingress has no route to this app'] : [200, JSON.stringify(reply)];
  }
}
