import { once } from 'node:events';
import type { IncomingMessage, RequestOptions, ServerResponse } from 'node:http';
import { Agent, createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';

/** Drops the connection of a write, before or after the agent has handled it. */
export interface Cut {
  /** Counted from 1. */
  readonly write: number;
  readonly when: 'before' | 'after';
}

/** An HTTP proxy on loopback that records requests. */
export class ApiProxy {
  readonly #target: RequestOptions;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #server = createServer({ keepAliveTimeout: 0 }, (incoming, reply) => this.#forward(incoming, reply));
  #requests: string[] = [];
  #cut: Cut | undefined;

  private constructor(target: RequestOptions) {
    this.#target = target;
  }

  static async start(target: RequestOptions): Promise<ApiProxy> {
    const proxy = new ApiProxy(target);
    await once(proxy.#server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The method and URL of each request since the last reset. */
  get requests(): readonly string[] {
    return this.#requests;
  }

  get writes(): readonly string[] {
    return this.#requests.filter((line) => !line.startsWith('GET '));
  }

  reset(cut?: Cut): void {
    this.#requests = [];
    this.#cut = cut;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
    this.#agent.destroy();
  }

  #forward(incoming: IncomingMessage, reply: ServerResponse): void {
    const { method, url: path, headers } = incoming;
    this.#requests.push(`${method} ${path}`);
    const cut = method !== 'GET' && this.#cut?.write === this.writes.length ? this.#cut.when : undefined;
    if (cut === 'before') {
      reply.destroy();
      return;
    }
    const outgoing = request({ ...this.#target, method, path, headers, agent: this.#agent }, (response) => {
      if (cut === 'after') response.resume().on('end', () => reply.destroy());
      else response.pipe(reply.writeHead(response.statusCode ?? 502, response.headers));
    });
    incoming.pipe(outgoing.on('error', () => reply.destroy()));
  }
}
