import { MockServer } from '@steppe/testing';
import { Agent, request, type IncomingMessage, type RequestOptions, type ServerResponse } from 'node:http';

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
  readonly #server: MockServer;
  #requests: string[] = [];
  #cut: Cut | undefined;

  private constructor(server: MockServer, target: RequestOptions) {
    this.#server = server;
    server.raw.keepAliveTimeout = 0;
    server.raw.on('request', (incoming, reply) => this.#forward(incoming, reply));
    this.#target = target;
  }

  static async start(target: RequestOptions): Promise<ApiProxy> {
    return new ApiProxy(await MockServer.start(), target);
  }

  get url(): string {
    return this.#server.url;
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
    void this.#server.close();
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
