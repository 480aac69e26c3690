import { Agent, get, type IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import type { FleetRegion } from './fleet-region.js';

/** Event streams and blocking queries that read whatever they get, until they are stopped. */
export class ApiWatchers {
  readonly #region: FleetRegion;
  readonly #agent = new Agent({ keepAlive: true });
  #isStopped = false;
  /** Streams that ended, and queries that failed. */
  failures = 0;
  answers = 0;
  streamedBytes = 0;

  constructor(region: FleetRegion) {
    this.#region = region;
  }

  /** Follows all topics, which only a management token may. */
  stream(): void {
    this.#run(async () => {
      const reply = await this.#get('/v1/event/stream?namespace=*', this.#region.managementToken);
      await finished(reply.on('data', ({ length }: Buffer) => (this.streamedBytes += length)));
    });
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
  }

  #run(watch: () => Promise<void>): void {
    const ended = (): void => void (this.failures += this.#isStopped ? 0 : 1);
    watch().then(ended, ended);
  }

  #get(path: string, token: string = this.#region.token): Promise<IncomingMessage> {
    const { first } = this.#region;
    return new Promise((resolve, reject) => {
      get(first.url + path, { agent: this.#agent, headers: { 'X-Nomad-Token': token } }, (reply) =>
        reply.statusCode === 200 ? resolve(reply) : reject(new Error(`${path}: ${reply.statusCode}`)),
      ).on('error', reject);
    });
  }
}
