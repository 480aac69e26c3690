import { ConnectionFailed, type ApiRequest, type ApiResponse, type MessageSocket, type Transport } from '@steppe/api';
import type { ConnectionOptions } from '@steppe/api/node';
import { NodeTransport } from '@steppe/api/node/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { abortable, withSignals } from '@steppe/runtime/internal';
import type { SavedConnection } from '@steppe/setup';
import { addressesOf, connectionFile, outerServersIn, parseServers, rememberServers } from '@steppe/setup/internal';
import { channel } from 'node:diagnostics_channel';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { readBody } from './read-body.js';

/**
 * How long the saved address is tried alone. It is preferred, because some commands are about the agent that answers.
 */
const HEAD_START_MS = 1_000;
/** How long the saved address is tried alone before the same server's other address, which then is rarely needed. */
const SAME_SERVER_HEAD_START_MS = 150;
const PROBE_TIMEOUT_MS = 5_000;
const MAX_PROBE_BYTES = 65_536;
const MAX_ATTEMPTS = 3;
const EXCHANGES = channel('steppe:api:exchange');
const clock = new SystemClock();

interface Servers extends Pick<SavedConnection, 'outerServers'> {
  readonly servers: readonly string[];
}

interface Probe extends Servers {
  readonly address: string;
  readonly failure?: ConnectionFailed;
  readonly hasLeader: boolean;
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
  #known: Servers;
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
    const { servers = [], outerServers } = this.#verifiesServers ? saved : {};
    this.#known = { servers, ...outerServersIn(outerServers, servers) };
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
        if (address !== undefined && isSafe && !isStream && this.#known.servers.length > 1 && attempt < MAX_ATTEMPTS)
          continue;
        const failure = this.#explain(error, !isSafe && this.#verifiesServers);
        EXCHANGES.publish({ transport: this, request, failure });
        throw failure;
      }
    }
  }

  /** Lists the addresses of each server. The saved address is the first address of the first server. */
  #routes(): readonly (readonly string[])[] {
    const { address } = this.#options;
    const { servers, outerServers } = this.#known;
    const routes = servers.map((inner) => [inner, outerServers?.[inner] ?? []].flat());
    const own = routes.filter((route) => route.includes(address));
    return [[...new Set([address, ...own.flat()])], ...routes.filter((route) => !own.includes(route))];
  }

  /**
   * Chooses a server. Head starts are measured from the next turn of the event loop, because a slow machine can spend
   * seconds of the current one on preparing TLS.
   */
  async #choose(): Promise<string> {
    const { address: preferred, environment } = this.#options;
    const end = new AbortController();
    const [own = [], ...routes] = this.#routes();
    const wait = (ms: number): Promise<undefined> =>
      nextTurn().then(() => sleep(clock, ms, { signal: end.signal }).then(() => undefined));
    const saved = this.#probe(preferred, end.signal);
    const probeAlternate = async (address: string): Promise<Probe> => {
      const known = await Promise.race([saved, wait(SAME_SERVER_HEAD_START_MS)]);
      return known !== undefined && known.failure === undefined ? known : this.#probe(address, end.signal);
    };
    const first = firstAnswer([saved, ...own.slice(1).map(probeAlternate)]);
    const early = await Promise.race([first, wait(HEAD_START_MS)]);
    const others = early?.hasLeader === true ? [] : routes;
    const probes = others.map((route) => firstAnswer(route.map((address) => this.#probe(address, end.signal))));
    const chosen = await bestOf([first, ...probes]).finally(() => end.abort());
    if (chosen.failure !== undefined) throw chosen.failure;
    if (!own.includes(chosen.address)) {
      const reason = early !== undefined && early.failure === undefined ? 'knows no leader' : 'does not answer';
      this.#warn(`${new URL(preferred).origin} ${reason}; using ${chosen.address}`);
    }
    if (chosen.hasLeader && chosen.servers.length > 0) {
      // A server that knows no outer addresses sends none, so the known ones are kept.
      const { servers, outerServers = this.#known.outerServers } = chosen;
      this.#known = { servers, ...outerServersIn(outerServers, servers) };
      rememberServers(this.#saved, this.#known, environment);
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
        const pairs = (response.header('x-steppe-outer-servers') ?? '').split(' ').map((pair) => pair.split('='));
        const outer = outerServersIn(Object.fromEntries(pairs), servers);
        return { address, hasLeader: response.status === 200 && /^"[^"]/.test(leader), servers, ...outer };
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
    const addresses = addressesOf({ ...this.#known, address: this.#options.address }).map(
      (address) => new URL(address).origin,
    );
    const source = `The saved connection ${this.file} names ${addresses.join(', ')}.`;
    const remedy =
      advice === '' || advice.includes('-address')
        ? 'Start an agent there with `steppe start`, check the firewall, or correct "address" in that connection.'
        : advice;
    const doubt = 'The request was not repeated, because the server may have applied it.';
    return new ConnectionFailed(message, { cause, isUnsent, advice: `${source} ${isInDoubt ? doubt : remedy}` });
  }
}

/**
 * Resolves with the first good probe to finish. Without one, it falls back to the first in the list that has answered,
 * and then to the first in the list.
 */
function quickest(probes: readonly Promise<Probe>[], isGood: (probe: Probe) => boolean): Promise<Probe> {
  const fallback = Promise.all(probes).then((all) =>
    all.reduce((best, probe) => (best.failure !== undefined && probe.failure === undefined ? probe : best)),
  );
  const good = probes.map((pending) => pending.then((probe) => (isGood(probe) ? probe : fallback)));
  return Promise.race([...good, fallback]);
}

/** Chooses among several servers, and prefers one that has a leader. */
const bestOf = (probes: readonly Promise<Probe>[]): Promise<Probe> => quickest(probes, ({ hasLeader }) => hasLeader);

/** Chooses among the addresses of one server. */
const firstAnswer = (probes: readonly Promise<Probe>[]): Promise<Probe> =>
  quickest(probes, ({ failure }) => failure === undefined);
