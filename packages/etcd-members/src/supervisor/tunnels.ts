import { decodeJson, lenient } from '@steppe/domain/decoding/internal';
import { PeerTrust } from '@steppe/rpc/internal';
import { sleep, type Clock, type LogFields } from '@steppe/runtime';
import { jsonLine, retry } from '@steppe/runtime/internal';
import { allowPartialChains } from '@steppe/runtime/tls/internal';
import { errorMessage } from '@steppe/values';
import { rmSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import {
  createSecureContext,
  createServer as createTlsServer,
  type SecureContext,
  type Server as TlsServer,
  type TLSSocket,
} from 'node:tls';
import * as v from 'valibot';
import { readFirstLine } from './first-line.js';
import { PendingHandshakes } from './pending-handshakes.js';
import { pipeSockets } from './pipe-sockets.js';
import { JsonCalls, noCalls, type Handle } from './json-calls.js';
import { socketName, type PeerRequest, type TunnelSettings } from './supervisor-messages.js';
import { contextOptions, dialSupervisor, refusedCertificate, TUNNEL_PROTOCOL } from './tunnel-tls.js';

export interface TunnelsDeps {
  readonly clock: Clock;
  /** Handles a request from another server's agent. */
  onPeerRequest(question: PeerRequest): Promise<unknown>;
  onWarning(message: string, fields: LogFields): void;
  onDebug?(message: string, fields: LogFields): void;
}

type Channel = 'peer' | 'client' | 'questions';

/** First line of a connection. Invalid fields get a refusal, which tells the other server the cause. */
const HELLO = v.object({
  from: lenient.text,
  to: lenient.text,
  region: lenient.text,
  channel: lenient.optional(v.picklist(['peer', 'client', 'questions'])),
  cluster: lenient.text,
});
type Hello = v.InferOutput<typeof HELLO>;

/** Response to {@link HELLO}. */
const WELCOME = v.object({ refusal: v.optional(v.string()) });
type Welcome = v.InferOutput<typeof WELCOME>;

/** Timeout for each step of the handshake, in milliseconds. */
const STEP_MS = 3_000;
/** Delay before a connection to an unreachable member is closed, in milliseconds. */
const REFUSED_MS = 500;
/** Another supervisor gets its new certificate within a few seconds of its agent. */
const RECHECK = { backoff: { baseMs: 1_000, maxMs: 1_000 }, maxAttempts: 3 };
const MAX_CONNECTIONS = 4_096;
const REJECTED = 'rejected a connection from another server';
const CHANNELS = ['peer', 'client'] as const;

/**
 * Connects etcd to the members of other servers. etcd and the agent only see one Unix socket per member and channel;
 * connections to these are tunnelled over TLS.
 */
export class Tunnels {
  readonly #deps: TunnelsDeps;
  /** Unix socket listeners that stand in for remote members, by server id. */
  readonly #locals = new Map<string, readonly Server[]>();
  readonly #rpcChannels = new Map<string, Promise<JsonCalls>>();
  /** Open connections, with the cluster that they were opened for. */
  readonly #open = new Map<Socket, string>();
  readonly #handshakes: PendingHandshakes;
  readonly #trust = new PeerTrust();
  #settings: TunnelSettings | undefined;
  #formerCas = '';
  /** Cached until the settings change. */
  #context: SecureContext | undefined;
  #listener: TlsServer | undefined;

  constructor(deps: TunnelsDeps) {
    this.#deps = deps;
    this.#handshakes = new PendingHandshakes(deps.clock, (error, from) => deps.onWarning(REJECTED, { error, from }));
  }

  /** @throws an `Error` if the port or the certificates cannot be used */
  async update(settings: TunnelSettings): Promise<void> {
    const before = this.#settings;
    this.#settings = settings;
    this.#context = undefined;
    if (before?.tls.ca !== settings.tls.ca) this.#formerCas = before?.tls.ca ?? '';
    // Without certificates from a CA, connections outlast a rotation of the cluster key.
    if (settings.tls.isNameNeeded && before?.tls.ca !== settings.tls.ca) void this.#closeUntrusted(settings.tls.ca);
    if (before?.host !== settings.host || before.port !== settings.port || this.#listener === undefined) {
      await this.#listen(settings);
    } else {
      this.#listener.setSecureContext(contextOptions(settings.tls));
      allowPartialChains(this.#listener);
    }
    if (before?.cluster !== settings.cluster) {
      for (const [socket, cluster] of this.#open) if (cluster !== settings.cluster) socket.destroy();
    }
    for (const [id, address] of Object.entries(before?.servers ?? {})) {
      if (settings.servers[id] !== address) this.#closeRpcChannel(id);
      if (settings.servers[id] === undefined) this.#closeLocal(id);
    }
    for (const id of Object.keys(settings.servers)) {
      if (!this.#locals.has(id)) await this.#openLocal(id);
    }
  }

  /** Sends a request to the agent of another server. @throws an `Error` */
  async ask(id: string, { name, body }: Omit<PeerRequest, 'from'>, timeoutMs: number): Promise<unknown> {
    let opening = this.#rpcChannels.get(id);
    if (opening === undefined || !(await opening).isOpen) {
      opening = this.#dial(id, 'questions').then((socket) => new JsonCalls(socket, noCalls, this.#deps));
      this.#rpcChannels.set(id, opening);
      opening.catch(() => this.#rpcChannels.delete(id));
    }
    return (await opening).call(name, body, { timeoutMs });
  }

  close(): void {
    this.#listener?.close();
    for (const id of this.#locals.keys()) this.#closeLocal(id);
    for (const socket of this.#open.keys()) socket.destroy();
  }

  /**
   * etcd loses messages with each connection that is cut, and the region may lose its leader. A rotation of the CA does
   * not change the servers' keys, so a new handshake with each server vouches for its open connections.
   */
  async #closeUntrusted(cas: string): Promise<void> {
    // New CAs count at once.
    await this.#trust.update(this.#formerCas + cas);
    const ids = this.#open.size === 0 ? [] : Object.keys(this.#settings?.servers ?? {});
    const keys = await Promise.all(
      ids.map(async (id): Promise<readonly Buffer[]> => {
        const dial = (): Promise<TLSSocket> => this.#dial(id, 'questions');
        const socket = await retry({ ...RECHECK, clock: this.#deps.clock }, dial).catch(() => undefined);
        const key = socket?.getPeerCertificate()?.pubkey;
        socket?.destroy();
        return key === undefined ? [] : [key];
      }),
    );
    if (cas === this.#settings?.tls.ca) await this.#trust.update(cas, keys.flat());
  }

  #closeRpcChannel(id: string): void {
    this.#rpcChannels.get(id)?.then(
      (calls) => calls.close(),
      () => undefined,
    );
    this.#rpcChannels.delete(id);
  }

  async #listen({ host, port, tls }: TunnelSettings): Promise<void> {
    this.#listener?.close();
    this.#listener = undefined;
    const listener = createTlsServer(
      {
        ...contextOptions(tls),
        requestCert: true,
        rejectUnauthorized: true,
        ALPNProtocols: [TUNNEL_PROTOCOL],
      },
      (socket) => void this.#accept(socket),
    );
    allowPartialChains(listener);
    listener.maxConnections = MAX_CONNECTIONS;
    listener.on('connection', (raw: Socket) => this.#handshakes.add(raw));
    listener.on('tlsClientError', (error, socket) => this.#logHandshakeFailure(error, socket));
    await startListening(listener, () => listener.listen({ host, port })).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRINUSE') throw error;
      throw new Error(
        `port ${port} of ${host} is in use, perhaps by the etcd member of an earlier data_dir, which exits five minutes after its agent`,
      );
    });
    this.#listener = listener;
  }

  #logHandshakeFailure(error: Error, socket: TLSSocket): void {
    const fields = { error: error.message, from: socket.remoteAddress ?? '' };
    // Only the underlying socket counts the bytes of a handshake. A port check sends none.
    const { _parent: raw } = socket as { readonly _parent?: Socket | null };
    if (raw?.bytesRead === 0) this.#deps.onDebug?.('connection closed without data', fields);
    else this.#deps.onWarning(REJECTED, fields);
  }

  /** Routes an incoming tunnel to the local member or agent. */
  async #accept(socket: TLSSocket): Promise<void> {
    const { clock } = this.#deps;
    socket.on('error', () => undefined);
    const settings = this.#settings as TunnelSettings;
    const { remoteAddress = '' } = socket;
    try {
      const wrong = refusedCertificate(socket.getPeerCertificate(), settings);
      if (wrong !== undefined) throw wrong;
      // The handshake may have begun before the last change of the CAs.
      this.#trust.add(socket, this.#formerCas + settings.tls.ca);
      const hello = decodeJson(HELLO, await readFirstLine(socket, STEP_MS, clock), { subject: 'the handshake' });
      const refusal = refused(hello, settings);
      const welcome: Welcome = refusal === undefined ? {} : { refusal };
      socket.write(jsonLine(welcome));
      if (refusal !== undefined || hello.channel === undefined) {
        socket.destroySoon();
        return;
      }
      this.#handshakes.complete(socket);
      socket.setNoDelay(true).setKeepAlive(true, 10_000);
      if (hello.channel === 'questions') {
        const answer: Handle = (name, body) => this.#deps.onPeerRequest({ from: hello.from, name, body });
        await new JsonCalls(socket, answer, this.#deps).closed;
      } else {
        this.#track(socket, settings.cluster);
        pipeSockets(socket, connect({ path: socketName(settings.self, hello.channel) }));
      }
    } catch (error) {
      this.#deps.onWarning(REJECTED, {
        error: errorMessage(error),
        from: remoteAddress,
      });
      socket.destroy();
    }
  }

  async #openLocal(id: string): Promise<void> {
    const servers: Server[] = [];
    this.#locals.set(id, servers);
    for (const channel of CHANNELS) {
      const name = socketName(id, channel);
      rmSync(name, { force: true });
      const server = createServer((socket) => void this.#tunnel(socket, id, channel));
      servers.push(server);
      await startListening(server, () => server.listen(name));
    }
  }

  #closeLocal(id: string): void {
    for (const server of this.#locals.get(id) ?? []) server.close();
    this.#locals.delete(id);
  }

  /** Tunnels a connection from the local member or agent to another server. */
  async #tunnel(socket: Socket, id: string, channel: Channel): Promise<void> {
    socket.on('error', () => undefined);
    socket.pause();
    try {
      pipeSockets(socket, await this.#dial(id, channel));
    } catch {
      // etcd and the agent retry and log failures themselves. Without the delay, etcd would retry ten times a second.
      if (channel === 'peer') await sleep(this.#deps.clock, REFUSED_MS);
      socket.destroy();
    }
  }

  /** @throws an `Error` */
  async #dial(id: string, channel: Channel): Promise<TLSSocket> {
    const { clock } = this.#deps;
    const settings = this.#settings;
    const address = settings?.servers[id];
    if (settings === undefined || address === undefined) throw new Error(`the address of server ${id} is not known`);
    const { self, region, cluster } = settings;
    const secureContext = (this.#context ??= createSecureContext(contextOptions(settings.tls)));
    const socket = await dialSupervisor(address, settings, { clock, timeoutMs: STEP_MS, secureContext });
    this.#trust.add(socket, settings.tls.ca);
    if (channel !== 'questions') this.#track(socket, cluster);
    try {
      const hello: Hello = { from: self, to: id, region, channel, cluster };
      socket.write(jsonLine(hello));
      const { refusal } = decodeJson(WELCOME, await readFirstLine(socket, STEP_MS, clock), {
        subject: 'the handshake',
      });
      if (refusal !== undefined) throw new Error(refusal);
      return socket;
    } catch (error) {
      socket.destroy();
      throw error;
    }
  }

  #track(socket: Socket, cluster: string): void {
    this.#open.set(socket, cluster);
    socket.once('close', () => this.#open.delete(socket));
  }
}

function refused({ to, region, channel, cluster }: Hello, settings: TunnelSettings): string | undefined {
  if (region !== settings.region) return `this server belongs to region ${settings.region}`;
  if (to !== settings.self) return `this is server ${settings.self}`;
  if (channel === 'questions') return undefined;
  if (channel === undefined) return 'unknown channel';
  return cluster !== '' && cluster === settings.cluster ? undefined : 'this server belongs to another cluster';
}

function startListening(server: Server, listen: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.once('listening', () => {
      server.off('error', reject);
      server.on('error', () => undefined);
      resolve();
    });
    listen();
  });
}
