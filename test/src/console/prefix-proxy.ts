import { MockServer } from '@steppe/testing';
import { request } from 'node:http';

/** A web server that shows an agent below a path of its own, as many companies have it. */
export class PrefixProxy {
  readonly url: string;
  readonly #server: MockServer;

  private constructor(server: MockServer, prefix: string) {
    this.#server = server;
    this.url = `${server.url}${prefix}`;
  }

  /** @param prefix - such as `/cluster`. @param target - address of the agent */
  static async start(prefix: string, target: string): Promise<PrefixProxy> {
    const server = await MockServer.start((incoming, outgoing) => {
      const { url = '', method, headers } = incoming;
      if (!url.startsWith(`${prefix}/`)) {
        outgoing.writeHead(404).end('not below the path of the cluster');
        return;
      }
      const forwarded = request(`${target}${url.slice(prefix.length)}`, { method, headers }, (reply) => {
        outgoing.writeHead(reply.statusCode ?? 502, reply.headers);
        reply.pipe(outgoing);
      });
      forwarded.on('error', () => outgoing.destroy());
      outgoing.on('close', () => forwarded.destroy());
      incoming.pipe(forwarded);
    });
    return new PrefixProxy(server, prefix);
  }

  stop(): Promise<void> {
    return this.#server.close();
  }
}
