import { MetricsRegistry, noMetrics, SystemClock, type Clock } from '@steppe/runtime';
import { RecordingLogger, SeededRandom } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { readFileSync } from 'node:fs';
import type { ClientHttp2Session } from 'node:http2';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { Dialler } from '../client/dialler.js';
import { ReverseLink, type ReverseLinkOptions } from '../client/reverse-link.js';
import { Http2RpcClient, type RpcClientOptions } from '../client/rpc-client.js';
import { nodeKeyOf, type NodeKeys } from '../handshake/node-proof.js';
import type { RpcIdentity } from '../handshake/peer-identity.js';
import type { RpcSecurity, RpcTls } from '../handshake/security.js';
import type { RpcEndpoint } from '../method/rpc-endpoint.js';
import { RpcServer, type RpcServerOptions } from '../server/rpc-server.js';
import { CallMeter } from '../session/call-meter.js';
import { openCallingSession } from '../session/session-settings.js';

interface AgentOptions {
  readonly self?: RpcIdentity;
  readonly security?: RpcSecurity;
  readonly clock?: Clock;
}

export const SERVER: RpcIdentity = { role: 'server', region: 'global', id: 'server-1' };
export const CLIENT: RpcIdentity = { role: 'client', region: 'global', id: 'node-1' };

/** Two keys in the format of `steppe operator gossip keyring generate`. */
export const KEY_A = new Secret(Buffer.alloc(32, 1).toString('base64'));
export const KEY_B = new Secret(Buffer.alloc(32, 2).toString('base64'));

/** The default secret of every node. */
export const NODE_SECRET = new Secret('5e884898-da28-4047-9519-7b5b0c7d6a11');
const NODE_KEYS: NodeKeys = { keyOf: async () => nodeKeyOf(NODE_SECRET) };

/** Starts listeners, clients and links for a test, and stops them all afterwards. */
export class TestAgents {
  readonly logger = new RecordingLogger();
  readonly metrics = new MetricsRegistry({}, { clock: new SystemClock() });
  readonly #running: { stop(): Promise<void> }[] = [];

  async server(
    endpoints: readonly RpcEndpoint[],
    {
      self = SERVER,
      security = {},
      clock = new SystemClock(),
      nodeKeys = NODE_KEYS,
      ...options
    }: AgentOptions & { nodeKeys?: NodeKeys } & Partial<RpcServerOptions> = {},
  ): Promise<RpcServer> {
    const server = new RpcServer(
      { host: '127.0.0.1', port: 0, maxSessionsPerAddress: 0, ...options },
      { self: () => self, security, nodeKeys, endpoints, clock, logger: this.logger, metrics: this.metrics },
    );
    await server.start();
    this.#running.push(server);
    return server;
  }

  client({
    self = CLIENT,
    security = {},
    clock = new SystemClock(),
    ...options
  }: AgentOptions & RpcClientOptions = {}): Http2RpcClient {
    const { logger, metrics } = this;
    const random = new SeededRandom(1);
    const client = new Http2RpcClient(options, { self: () => self, security, clock, random, logger, metrics });
    this.#running.push(client);
    return client;
  }

  async link(
    servers: () => readonly string[],
    endpoints: readonly RpcEndpoint[],
    {
      self = CLIENT,
      secret = NODE_SECRET,
      security = {},
      clock = new SystemClock(),
      ...options
    }: AgentOptions & { secret?: Secret } & ReverseLinkOptions = {},
  ): Promise<ReverseLink> {
    const { logger, metrics } = this;
    const random = new SeededRandom(1);
    const link = new ReverseLink(
      { retry: { baseMs: 10, maxMs: 50 }, ...options },
      { self: () => ({ identity: self, secret }), servers, endpoints, security, clock, random, logger, metrics },
    );
    await link.start();
    this.#running.push(link);
    return link;
  }

  /** An authenticated session on which a test can send arbitrary data. */
  async rawSession(port: number): Promise<ClientHttp2Session> {
    const clock = new SystemClock();
    const meter = new CallMeter('dialler', { metrics: noMetrics, clock });
    const deps = { self: () => CLIENT, security: {}, clock, logger: new RecordingLogger(), meter };
    const dialler = new Dialler({ dialTimeoutMs: 120_000 }, deps);
    const { socket } = await dialler.dial({ address: addressOf({ port }), direction: 'forward' });
    const session = openCallingSession(socket).on('error', () => undefined);
    this.#running.push({ stop: async () => session.destroy() });
    return session;
  }

  /** Starts a TCP relay in front of `port`. */
  async relay(port: number): Promise<Relay> {
    const relay = new Relay(port);
    await relay.start();
    this.#running.push(relay);
    return relay;
  }

  /** Sum of a counter, or of its series with the given `labels`. */
  count(name: string, labels: Readonly<Record<string, string>> = {}): number {
    return this.metrics
      .cumulative()
      .counters.filter((series) => series.name === name && carries(series.labels, labels))
      .reduce((sum, series) => sum + series.sum, 0);
  }

  gauge(name: string, labels: Readonly<Record<string, string>>): number | undefined {
    return this.metrics.cumulative().gauges.find((series) => series.name === name && carries(series.labels, labels))
      ?.value;
  }

  async stop(): Promise<void> {
    for (const part of this.#running.splice(0).toReversed()) await part.stop();
  }
}

const carries = (labels: Readonly<Record<string, string>>, wanted: Readonly<Record<string, string>>): boolean =>
  Object.entries(wanted).every(([key, value]) => labels[key] === value);

export const addressOf = ({ port }: { readonly port: number }): string => `127.0.0.1:${port}`;

/** Forwards data, records what diallers send, and can stop forwarding without closing connections. */
export class Relay {
  readonly #target: number;
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;
  #isSilent = false;
  /** Modifies the data from diallers. */
  rewrite: (chunk: Buffer) => Buffer = (chunk) => chunk;
  /** All data sent by the first dialler, in order. */
  readonly recorded: Buffer[] = [];

  constructor(target: number) {
    this.#target = target;
  }

  get port(): number {
    const address = this.#server?.address() as AddressInfo | null | undefined;
    return address?.port ?? 0;
  }

  async start(): Promise<void> {
    const server = createServer((near) => {
      const far = connect(this.#target, '127.0.0.1');
      const isFirst = this.#sockets.size === 0;
      for (const [from, to] of [
        [near, far],
        [far, near],
      ] as const) {
        this.#sockets.add(from);
        from.on('data', (chunk: Buffer) => {
          if (from === near && isFirst) this.recorded.push(chunk);
          if (!this.#isSilent) to.write(from === near ? this.rewrite(chunk) : chunk);
        });
        from.on('error', () => undefined);
        from.once('close', () => to.destroy());
      }
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    this.#server = server;
  }

  /** Stops forwarding data without closing any connections. */
  fallSilent(): void {
    this.#isSilent = true;
  }

  async stop(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server?.close(resolve));
  }
}

/** Waits for a condition and checks it in every turn of the event loop. Limited by jest's timeout. */
export async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setImmediate(resolve));
}

const pem = (name: string): Buffer =>
  readFileSync(fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${name}.pem`, import.meta.url)));

/** TLS settings with one of the repository's test certificates: `server-global`, `client`, `stranger`, … */
export function testTls(name: string, options: Partial<RpcTls> = {}): RpcTls {
  return { ca: pem('ca'), cert: pem(name), key: pem(`${name}-key`), verifyServerHostname: true, ...options };
}
