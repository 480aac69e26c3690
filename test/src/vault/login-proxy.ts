import { MockServer } from '@steppe/testing';
import { request as forward, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';

/** Stands between an agent and Vault, counts renewals, and disturbs the logins with one role. */
export class LoginProxy {
  /** The token of each renewal. */
  readonly renewals: string[] = [];
  /** By role: responds in place of Vault, or does not respond at all. */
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

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, headers, url = '' } = request;
    const body = await text(request);
    if (url.endsWith('/renew-self')) this.renewals.push(String(headers['x-vault-token']));
    const fault = this.faults.get(/"role":"(.*?)"/.exec(body)?.[1] ?? '');
    if (fault !== undefined) return void fault(response);
    forward(`${this.#vault}${url}`, { method, headers, agent: false }, (reply) => {
      reply.on('error', () => response.destroy()).pipe(response.writeHead(reply.statusCode ?? 502, reply.headers));
    })
      .on('error', () => response.destroy())
      .end(body);
  }
}
