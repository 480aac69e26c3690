import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ServerOptions } from 'node:https';
import { MockServer } from './mock-server.js';

interface Entry {
  readonly ID: string;
  readonly [field: string]: unknown;
}

export interface ConsulRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: Readonly<Record<string, unknown>>;
}

/** A small Consul agent on loopback that keeps registrations in memory and records the requests. */
export class FakeConsul {
  readonly requests: ConsulRequest[] = [];
  readonly tokens = new Set<string | undefined>();
  readonly services = new Map<string, Entry>();
  readonly checks = new Map<string, { CheckID: string; ServiceID: string; Status: string; Output: string }>();
  /** Paths that are answered with this text and status 403. */
  refused: { readonly path: RegExp; readonly text: string; readonly status?: number } | undefined;
  readonly #tls: ServerOptions | undefined;
  #server: MockServer | undefined;

  /** @param tls - default: HTTP */
  constructor(tls?: ServerOptions) {
    this.#tls = tls;
  }

  /** @param socket - default: a port. @returns the address */
  async listen(socket?: string): Promise<string> {
    const options = { socketPath: socket, tls: this.#tls };
    this.#server = await MockServer.start((request, response) => void this.#answer(request, response), options);
    return socket === undefined ? `127.0.0.1:${this.#server.port}` : this.#server.url;
  }

  close(): void {
    void this.#server?.close();
  }

  /** The requests since the last call that change something. */
  takeWrites(): readonly ConsulRequest[] {
    return this.requests.splice(0).filter(({ method }) => method === 'PUT');
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of request as AsyncIterable<Buffer>) chunks.push(chunk);
    const text = Buffer.concat(chunks).toString();
    const { headers, method = '', url: path = '' } = request;
    const body = text === '' ? undefined : (JSON.parse(text) as Entry);
    this.requests.push({ method, path, ...(body !== undefined && { body }) });
    this.tokens.add([headers['x-consul-token']].flat()[0]);
    if (this.refused?.path.test(path) === true) {
      response.writeHead(this.refused.status ?? 403).end(this.refused.text);
      return;
    }
    const reply = this.#replyTo(path.replace(/\?.*/, ''), body);
    if (reply === undefined && path.startsWith('/v1/agent/check/update/')) {
      response.writeHead(500).end(`CheckID "${path.slice(path.lastIndexOf('/') + 1)}" does not have associated TTL`);
      return;
    }
    response.writeHead(reply === undefined ? 404 : 200).end(method === 'GET' ? JSON.stringify(reply) : '');
  }

  #replyTo(path: string, body: Entry | undefined): unknown {
    const id = path.split('/').at(-1) ?? '';
    if (path === '/v1/agent/self') return { Config: { Version: '1.7.3', Datacenter: 'dc1', NodeName: 'c1' } };
    if (path === '/v1/agent/services') return Object.fromEntries(this.services);
    if (path === '/v1/agent/checks') return Object.fromEntries(this.checks);
    if (path === '/v1/agent/service/register' && body !== undefined) return this.#register(body);
    if (path.startsWith('/v1/agent/service/deregister/')) {
      for (const [key, { ServiceID }] of this.checks) if (ServiceID === id) this.checks.delete(key);
      return this.services.delete(id);
    }
    const check = this.checks.get(id);
    if (path.startsWith('/v1/agent/check/update/') && check !== undefined) return Object.assign(check, body);
    return path.startsWith('/v1/agent/check/deregister/') ? this.checks.delete(id) : undefined;
  }

  #register(service: Entry): boolean {
    const { Checks = [], Name, ...fields } = service;
    this.services.set(service.ID, { ...fields, Service: Name });
    for (const [key, { ServiceID }] of this.checks) if (ServiceID === service.ID) this.checks.delete(key);
    for (const { CheckID } of Checks as readonly { CheckID: string }[]) {
      this.checks.set(CheckID, { CheckID, ServiceID: service.ID, Status: 'critical', Output: '' });
    }
    return true;
  }
}
