import { ConnectionFailed, type ApiRequest, type ApiResponse, type MessageSocket, type Transport } from '@steppe/api';
import { NodeTransport, type ConnectionOptions } from '@steppe/api/node';
import { sleep, SystemClock } from '@steppe/runtime';
import { abortable, withSignals } from '@steppe/runtime/internal';
import type { SavedConnection } from '@steppe/setup';
import { connectionFile, parseServers, rememberServers } from '@steppe/setup/internal';
import { channel } from 'node:diagnostics_channel';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { readBody } from './read-body.js';

/** The saved address is preferred, because some commands are about the agent that answers. */
const HEAD_START_MS = 1_000;
const PROBE_TIMEOUT_MS = 5_000;
const MAX_PROBE_BYTES = 65_536;
const MAX_ATTEMPTS = 3;
const EXCHANGES = channel('steppe:api:exchange');
const clock = new SystemClock();

interface Probe {
  readonly address: string;
  readonly failure?: ConnectionFailed;
  readonly hasLeader: boolean;
  readonly servers: readonly string[];
}

/**
 * Sends requests to a live server of the saved connection. It finds one with a read, so that a write never has to be
 * abandoned at a server that is powered off.
 */
export class FailoverTransport implements Transport {
  readonly file: string | undefined;
  readonly #options: ConnectionOptions;
  readonly #saved: SavedConnection;
  readonly #warn: (text: string) => void;
  /** Whether TLS proves that an address is a server's. Otherwise the token goes only to the saved one. */
  readonly #verifiesServers: boolean;
  #servers: readonly string[];
  #choice: Promise<string> | undefined;

  constructor(options: ConnectionOptions, saved: SavedConnection, warn: (text: string) => void) {
    this.file = options.environment['STEPPE_CONNECTION'] ? 'in STEPPE_CONNECTION' : connectionFile(options.environment);
    this.#options = options;
    this.#saved = saved;
    this.#warn = warn;
    this.#verifiesServers =
      saved.servers !== undefined &&
      !options.tlsSkipVerify &&
      options.caCert === saved.caCert &&
      options.tlsServerName === saved.tlsServerName;
    this.#servers = this.#verifiesServers ? (saved.servers ?? []) : [];
  }

  send(request: ApiRequest): Promise<ApiResponse> {
    return this.#attempt(request, ['GET', 'HEAD'].includes(request.method), (transport) => transport.send(request));
  }

  open(request: ApiRequest): Promise<MessageSocket> {
    return this.#attempt(request, false, (transport) => transport.open(request));
  }

  /** The address that gets the requests. @throws ConnectionFailed if no server answers */
  chooseAddress(): Promise<string> {
    this.#choice ??= this.#verifiesServers ? this.#choose() : Promise.resolve(this.#options.address);
    return this.#choice;
  }

  async #attempt<T>(request: ApiRequest, isRead: boolean, send: (transport: Transport) => Promise<T>): Promise<T> {
    const { body, signal } = request;
    const isStream = typeof body === 'object' && !ArrayBuffer.isView(body);
    for (let attempt = 1; ; attempt += 1) {
      const choice = this.chooseAddress();
      let address: string | undefined;
      try {
        address = await abortable(choice, signal);
        return await send(new NodeTransport({ ...this.#options, address }));
      } catch (error) {
        if (!(error instanceof ConnectionFailed) || signal?.aborted === true) throw error;
        if (this.#choice === choice) this.#choice = undefined;
        const isSafe = isRead || error.isUnsent;
        if (address !== undefined && isSafe && !isStream && this.#servers.length > 1 && attempt < MAX_ATTEMPTS)
          continue;
        const failure = this.#explain(error, !isSafe && this.#verifiesServers);
        EXCHANGES.publish({ transport: this, request, failure });
        throw failure;
      }
    }
  }

  #addresses(): readonly string[] {
    return [...new Set([this.#options.address, ...this.#servers])];
  }

  /** A server's time counts from the next turn, because a slow machine can spend seconds of this one on preparing TLS. */
  async #choose(): Promise<string> {
    const { address: preferred, environment } = this.#options;
    const end = new AbortController();
    const first = this.#probe(preferred, end.signal);
    const headStart = nextTurn().then(() => sleep(clock, HEAD_START_MS, { signal: end.signal }));
    const early = await Promise.race([first, headStart.then(() => undefined)]);
    const others = early?.hasLeader === true ? [] : this.#addresses().slice(1);
    const probes = [first, ...others.map((address) => this.#probe(address, end.signal))];
    const chosen = await bestOf(probes).finally(() => end.abort());
    if (chosen.failure !== undefined) throw chosen.failure;
    if (chosen.address !== preferred) {
      const reason = early !== undefined && early.failure === undefined ? 'knows no leader' : 'does not answer';
      this.#warn(`${new URL(preferred).origin} ${reason}; using ${chosen.address}`);
    }
    if (chosen.hasLeader && chosen.servers.length > 0) {
      this.#servers = chosen.servers;
      rememberServers(this.#saved, chosen.servers, environment);
    }
    return chosen.address;
  }

  async #probe(address: string, cancel: AbortSignal): Promise<Probe> {
    const transport = new NodeTransport({ ...this.#options, address });
    return withSignals([cancel], async (signal, scope) => {
      const start = setImmediate(() => scope.setDeadline({ clock, timeoutMs: PROBE_TIMEOUT_MS }));
      try {
        const response = await transport.send({ method: 'GET', path: '/v1/status/leader?stale', headers: {}, signal });
        const leader = await readBody(response.body, MAX_PROBE_BYTES).then(String, () => '');
        const servers = parseServers(response.header('x-steppe-servers') ?? '');
        return { address, hasLeader: response.status === 200 && /^"[^"]/.test(leader), servers };
      } catch (error) {
        if (!(error instanceof ConnectionFailed)) throw error;
        const message = signal.aborted
          ? `${new URL(address).origin} does not answer within ${PROBE_TIMEOUT_MS / 1_000}s`
          : error.message;
        const failure = new ConnectionFailed(message, { cause: error.cause, advice: error.advice, isUnsent: true });
        return { address, failure, hasLeader: false, servers: [] };
      } finally {
        clearImmediate(start);
      }
    });
  }

  #explain({ message, cause, isUnsent, advice = '' }: ConnectionFailed, isInDoubt: boolean): ConnectionFailed {
    const addresses = this.#addresses().map((address) => new URL(address).origin);
    const source = `The saved connection ${this.file} names ${addresses.join(', ')}.`;
    const remedy =
      advice === '' || advice.includes('-address')
        ? 'Start an agent there with `steppe start`, check the firewall, or correct "address" in that connection.'
        : advice;
    const doubt = 'The request was not repeated, because the server may have applied it.';
    return new ConnectionFailed(message, { cause, isUnsent, advice: `${source} ${isInDoubt ? doubt : remedy}` });
  }
}

/** The quickest server that knows a leader, or else the first that answers, or else the first. */
function bestOf(probes: readonly Promise<Probe>[]): Promise<Probe> {
  const fallback = Promise.all(probes).then((all) =>
    all.reduce((best, probe) => (best.failure !== undefined && probe.failure === undefined ? probe : best)),
  );
  const led = probes.map((pending) => pending.then((probe) => (probe.hasLeader ? probe : fallback)));
  return Promise.race([...led, fallback]);
}
