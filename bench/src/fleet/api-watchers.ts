import { Agent, get, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { finished } from 'node:stream/promises';
import type { FleetRegion } from './fleet-region.js';

/** Event streams and blocking queries that read whatever they get, until they are stopped. */
export class ApiWatchers {
  readonly #region: FleetRegion;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #streams: Socket[] = [];
  readonly #buffer = Buffer.alloc(256 * 1_024);
  #isStopped = false;
  /** Streams that ended, and queries that failed. */
  failures = 0;
  answers = 0;
  streamedBytes = 0;

  constructor(region: FleetRegion) {
    this.#region = region;
  }

  /**
   * Follows all topics, which only a management token may. All streams are read into one buffer, because an HTTP client
   * would take a core from the server.
   */
  stream(): void {
    const { first, managementToken } = this.#region;
    const { host, hostname, port } = new URL(first.url);
    const callback = (length: number): boolean => {
      this.streamedBytes += length;
      return true;
    };
    const socket = connect({ host: hostname, port: Number(port), onread: { buffer: this.#buffer, callback } });
    // The connection closes with the response, so a refused request counts as a stream that ended.
    const headers = `Host: ${host}\r\nConnection: close\r\nX-Nomad-Token: ${managementToken}`;
    socket.write(`GET /v1/event/stream?namespace=* HTTP/1.1\r\n${headers}\r\n\r\n`);
    this.#streams.push(socket);
    this.#run(() => finished(socket));
  }

  /** Repeats a blocking query with the index of each answer. */
  block(path: string): void {
    this.#run(async () => {
      for (let index = 0; ; this.answers += 1) {
        const reply = await this.#get(`${path}${path.includes('?') ? '&' : '?'}index=${index}`);
        await finished(reply.resume());
        index = Math.max(1, Number(reply.headers['x-nomad-index']));
      }
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#agent.destroy();
    for (const socket of this.#streams) socket.destroy();
  }

  #run(watch: () => Promise<void>): void {
    const ended = (): void => void (this.failures += this.#isStopped ? 0 : 1);
    watch().then(ended, ended);
  }

  #get(path: string): Promise<IncomingMessage> {
    const { first, token } = this.#region;
    return new Promise((resolve, reject) => {
      get(first.url + path, { agent: this.#agent, headers: { 'X-Nomad-Token': token } }, (reply) =>
        reply.statusCode === 200 ? resolve(reply) : reject(new Error(`${path}: ${reply.statusCode}`)),
      ).on('error', reject);
    });
  }
}
