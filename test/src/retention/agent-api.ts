import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';

/** The HTTPS API of one agent. */
export class AgentApi {
  readonly host: string;
  readonly #pool = new Agent({ keepAlive: true, maxFreeSockets: 4, timeout: 1_000 });
  readonly #options: { ca: string; servername: string; headers: Record<string, string> };

  constructor(host: string, ca: string, token = '') {
    this.host = host;
    this.#options = { ca, servername: 'localhost', headers: { 'X-Nomad-Token': token } };
  }

  withToken(token: string): AgentApi {
    return new AgentApi(this.host, this.#options.ca, token);
  }

  send(method: string, path: string, body?: object): ClientRequest {
    return (
      request({ ...this.#options, host: this.host, port: 4_646, method, path, agent: this.#pool })
        // Abandoning a request is reported as an error.
        .on('error', () => undefined)
        .end(body && JSON.stringify(body))
    );
  }

  /** Rejects for an error status. */
  async open(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const [response] = (await once(this.send(method, path, body), 'response')) as [IncomingMessage];
    const { statusCode = 0 } = response;
    if (statusCode >= 300) throw new Error(`${method} ${path}: ${statusCode} ${await text(response)}`);
    return response;
  }

  async text(path: string): Promise<string> {
    return text(await this.open('GET', path));
  }

  async json<T>(method: string, path: string, body?: object): Promise<T> {
    return JSON.parse((await text(await this.open(method, path, body))) || 'null') as T;
  }

  webSocket(path: string): WebSocket {
    return new WebSocket(`wss://${this.host}:4646${path}`, this.#options);
  }

  /** The value of a metric, by its name for Prometheus; 0 if it has none yet. */
  async metric(name: string): Promise<number> {
    const lines = (await this.text('/v1/metrics?format=prometheus')).split('\n');
    return Number(
      lines
        .find((line) => line.split(/[ {]/)[0] === name)
        ?.split(' ')
        .at(-1) ?? 0,
    );
  }
}
