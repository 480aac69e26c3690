import { MockServer } from '@steppe/testing';
import { request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';

/**
 * Stands between an agent and Vault, and records and disturbs requests. It also plays a message broker that accepts all
 * users, for which Vault's engine `rabbitmq` issues leases.
 */
export class SecretsProxy {
  /** `METHOD URL BODY` of each request to Vault. */
  readonly requests: string[] = [];
  /** By a part of such a line: responds in place of Vault, or does not respond at all. */
  readonly faults = new Map<string, (response: ServerResponse) => unknown>();
  #vault = '';

  /** @returns its address */
  async listen(vault: string): Promise<string> {
    this.#vault = vault;
    const server = await MockServer.start((request, response) => {
      this.#handle(request, response).catch(() => response.destroy());
    });
    return server.url;
  }

  count(part: string): number {
    return this.requests.filter((line) => line.includes(part)).length;
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, headers, url = '' } = request;
    const body = await text(request);
    if (url.startsWith('/api/')) return void response.writeHead(204).end();
    const line = `${method} ${url} ${body}`;
    this.requests.push(line);
    const [, fault] = [...this.faults].find(([part]) => line.includes(part)) ?? [];
    if (fault !== undefined) return void fault(response);
    forward(`${this.#vault}${url}`, { method, headers, agent: false }, (reply) => {
      reply.on('error', () => response.destroy()).pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
    })
      .on('error', () => response.destroy())
      .end(body);
  }
}
