import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { CHALLENGE_PATH, ORDER_STATE_PATH, READY_HOST } from '../job/layout.js';
import type { KeyPair } from './proxy-config.js';

/**
 * Answers the ACME challenges that the proxy passes on. The proxy accepts only this server's certificate, so a task
 * that takes the port while the controller restarts gets no request.
 */
export class ChallengeServer {
  readonly #probe = randomUUID();
  /** The answers to the pending challenges, by their tokens. */
  readonly answers = new Map<string, string>([[this.#probe, this.#probe]]);
  readonly #server: Server;

  /**
   * Creates a server that does not listen yet.
   * @param stateOf - gives the reply at `ORDER_STATE_PATH` for a host, or `undefined` for 404
   */
  constructor({ chain, key }: KeyPair, stateOf: (host: string) => string | undefined) {
    this.#server = createServer({ cert: chain, key }, ({ url = '', headers: { host = '' } }, response) => {
      const text = url === ORDER_STATE_PATH ? stateOf(host) : this.answers.get(url.slice(CHALLENGE_PATH.length));
      response.writeHead(text === undefined ? 404 : 200, { 'content-type': 'text/plain' }).end(text);
    });
  }

  /** Listens on a free port of the loopback address, and returns that port. */
  async listen(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  /** Sends a challenge of its own through the proxy, and rejects unless that arrives here. */
  async probe(clock: Clock): Promise<void> {
    const { body } = await httpRequest(
      { host: '127.0.0.1', port: 80, path: `${CHALLENGE_PATH}${this.#probe}`, headers: { host: READY_HOST } },
      { clock, timeoutMs: 5_000, maxBytes: 1_024, reason: () => new Error('the proxy does not answer on port 80') },
    );
    if (String(body) !== this.#probe) throw new Error('the proxy does not pass on challenges yet');
  }
}
