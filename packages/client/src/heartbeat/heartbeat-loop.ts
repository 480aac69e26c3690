import type { HeartbeatReply, NodeRegistration } from '@steppe/domain';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { stallCause, WakeableSleep } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { IntroductionToken } from '../identity/introduction-token.js';
import type { NodeClaim } from '../identity/node-claim.js';
import type { NodeIdentity } from '../identity/node-identity.js';
import type { SignedIdentity } from '../identity/signed-identity.js';
import { CLIENT_METRICS } from '../metrics.js';
import { checkHeartbeatReply } from '../servers/heartbeat-reply.js';
import type { ServerCaller } from '../servers/server-caller.js';
import type { ServerDiscovery } from '../servers/server-discovery.js';
import {
  isHeldBack,
  isNodeNotFound,
  isNoLeader,
  isNotAdmitted,
  isPermanentlyRejected,
  isUnreached,
} from '../servers/server-failure.js';
import type { ServerLink } from '../servers/server-link.js';
import type { HeartbeatDelays } from './heartbeat-delays.js';

export interface HeartbeatLoopDeps {
  readonly identity: NodeIdentity;
  readonly signedIdentity: Pick<SignedIdentity, 'held' | 'jwt'>;
  readonly introToken: Pick<IntroductionToken, 'read' | 'remedy' | 'watch'>;
  readonly claim?: NodeClaim;
  readonly link: Pick<ServerLink, 'register' | 'updateStatus'>;
  readonly caller: ServerCaller;
  readonly delays: HeartbeatDelays;
  /** Called before each attempt; if it rejects, the attempt fails. */
  readonly prepare: (lifetime: { readonly signal: AbortSignal }) => Promise<void>;
  /** Why the node must not get allocations; `undefined` if it may. */
  readonly whyNotReady?: () => string | undefined;
  /** A part of the status description that leaves the node ready. */
  readonly warning?: () => string | undefined;
  /** Is told which servers work, and finds others when none does. */
  readonly discovery?: Pick<ServerDiscovery, 'observe' | 'search'>;
  /** Called before a registration or heartbeat is sent. */
  readonly onRequest?: () => void;
  /** Called with every valid reply. */
  readonly onReply: (reply: HeartbeatReply, contact: ContactKind) => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** The last time a server accepted a registration or heartbeat. */
export interface Contact {
  /** Time of the clock's `monotonic()`. */
  readonly atMs: number;
  /** Heartbeat interval requested by the server, milliseconds. */
  readonly heartbeatTtlMs: number;
}

/**
 * Timeout of a heartbeat at the first server. After the usual deadline, the node would already have missed its TTL. The
 * next server gets that deadline, in case all of them are slow.
 */
const FIRST_TRY_MS = 3_000;
/** Maximum latency of the reply to a timely heartbeat. */
const MAX_LATENCY_MS = 1_000;

/** The kind of request that a reply belongs to. */
export interface ContactKind {
  /** Whether the request was a heartbeat and not a registration. */
  readonly isHeartbeat: boolean;
  /**
   * Whether this is the first such request after the node missed its heartbeat deadline or was forgotten. The servers
   * consider the allocations of such a node lost until it reports them.
   */
  readonly isReconnect: boolean;
}

/** Registers the node, then keeps it alive: one call at a time, until stopped. */
export class HeartbeatLoop {
  readonly #deps: HeartbeatLoopDeps;
  readonly #pause: WakeableSleep;
  /** The node's registration status according to the servers' replies. */
  #registrationState: 'unknown' | 'registered' | 'forgotten' = 'unknown';
  #hasContactedServers = false;
  #registration: NodeRegistration | undefined;
  /** The registration that the servers have accepted, unless they have forgotten the node. */
  #accepted: NodeRegistration | undefined;
  /** A changed registration that the servers will never accept. */
  #refused: NodeRegistration | undefined;
  #contact: Contact | undefined;
  #isDisconnected = false;
  /** The node's state as the servers saw it last. */
  #status: HeartbeatReply['status'];
  /** The reason for not being ready in the last accepted heartbeat. */
  #description: string | undefined;
  /** Failed calls in a row. */
  #failures = 0;
  #lastFailure: string | undefined;
  /** Why the servers do not admit the node, as last logged. */
  #denial: string | undefined;

  constructor(deps: HeartbeatLoopDeps) {
    this.#deps = deps;
    this.#pause = new WakeableSleep(deps);
  }

  get contact(): Contact | undefined {
    return this.#contact;
  }

  /** Why the last call failed; `undefined` if it succeeded. */
  get lastFailure(): string | undefined {
    return this.#deps.claim?.refusal ?? this.#lastFailure;
  }

  /** Ends the current wait, so that the next attempt follows at once. */
  wake(): void {
    this.#pause.wake();
  }

  /** Whether the servers have not admitted the node since they last demanded an introduction token. */
  get isRefused(): boolean {
    return this.#denial !== undefined;
  }

  /** Registers the node again, because its description has changed. */
  update(registration: NodeRegistration): void {
    this.#registration = registration;
    this.wake();
  }

  /** Sends the current registration again. */
  registerAgain(): void {
    const registration = this.#registration === this.#refused ? this.#accepted : this.#registration;
    if (registration !== undefined) this.update({ ...registration });
  }

  /** Resolves once the signal aborted; never rejects. */
  async run(registration: NodeRegistration, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    this.#registration = registration;
    const end = (): void => this.#pause.wake();
    signal.addEventListener('abort', end, { once: true });
    while (!signal.aborted) {
      const delayMs = await this.#attempt(signal);
      const watch = this.isRefused ? this.#deps.introToken.watch(() => this.wake()) : undefined;
      if (!signal.aborted) await this.#pause.wait(delayMs);
      watch?.cancel();
    }
    signal.removeEventListener('abort', end);
  }

  /** @returns milliseconds until the next attempt */
  async #attempt(signal: AbortSignal): Promise<number> {
    try {
      await this.#deps.prepare({ signal });
      const registration = this.#registration;
      if (registration === undefined || [this.#accepted, this.#refused].includes(registration)) {
        return await this.#beat(signal);
      }
      return await this.#register(registration, signal).catch((error: unknown) =>
        this.#keepAccepted(registration, error),
      );
    } catch (error) {
      if (signal.aborted) return 0;
      // In the background, so that it does not delay the next try of the known servers.
      void this.#searchServers(signal);
      return this.#handleFailure(error);
    }
  }

  async #searchServers(signal: AbortSignal): Promise<void> {
    if ((await this.#deps.discovery?.search({ signal })) === true) this.wake();
  }

  async #register(registration: NodeRegistration, signal: AbortSignal): Promise<number> {
    const { claim, delays, identity, introToken, link, logger, metrics, signedIdentity } = this.#deps;
    const token = introToken.read();
    const { held: heldIdentity, jwt } = signedIdentity;
    const introduction = { ...(token !== undefined && { token }), ...(jwt !== undefined && { identity: jwt }) };
    const register = (server: string) =>
      link.register(server, registration, identity.secret, {
        signal,
        introduction,
        heldIdentity,
        ...(claim && { claim: claim.request }),
      });
    const { firstHeartbeatWithinMs: withinMs } = await this.#call(register, { isHeartbeat: false, signal });
    this.#accepted = registration;
    this.#denial = undefined;
    metrics.incrCounter(CLIENT_METRICS.registered);
    logger.info('node registration complete', { node_id: identity.id });
    const again = this.#registrationState === 'forgotten';
    this.#registrationState = 'registered';
    // A registration leaves the node's status as it is; only a heartbeat changes it.
    if (this.#currentDescription() !== this.#description) return 0;
    return delays.afterRegistering({ again, withinMs });
  }

  #currentDescription(): string | undefined {
    const { warning, whyNotReady } = this.#deps;
    return [warning?.(), whyNotReady?.()].filter((part) => part !== undefined).join('; ') || undefined;
  }

  /** Continues with the previous registration, because retrying instead of sending heartbeats would lose all allocations. */
  #keepAccepted(refused: NodeRegistration, error: unknown): number {
    if (this.#accepted === undefined || !isPermanentlyRejected(error)) throw error;
    this.#refused = refused;
    this.#deps.logger.error('servers rejected the updated node registration', { error: errorMessage(error) });
    return 0;
  }

  async #beat(signal: AbortSignal): Promise<number> {
    const { claim, identity, link, logger, metrics, signedIdentity } = this.#deps;
    const options = {
      signal,
      heldIdentity: signedIdentity.held,
      ...(claim && { claim: claim.request }),
      ...(this.#failures === 0 && { timeoutMs: FIRST_TRY_MS }),
    };
    const status = this.#deps.whyNotReady?.() === undefined ? 'ready' : 'initializing';
    const description = this.#currentDescription();
    const beat = (server: string) =>
      link.updateStatus(server, identity, status, { ...options, ...(description !== undefined && { description }) });
    const reply = await this.#call(beat, { isHeartbeat: true, signal });
    this.#description = description;
    metrics.incrCounter(CLIENT_METRICS.heartbeat);
    logger.trace('heartbeat accepted', { index: reply.index, ttl_ms: reply.heartbeatTtlMs });
    this.#hasContactedServers = true;
    return reply.heartbeatTtlMs;
  }

  async #call(
    perform: (server: string) => Promise<HeartbeatReply>,
    { isHeartbeat, signal }: { readonly isHeartbeat: boolean; readonly signal: AbortSignal },
  ): Promise<HeartbeatReply> {
    const { caller, claim, clock, logger, onReply, onRequest } = this.#deps;
    onRequest?.();
    const reply = await caller.call((server) => this.#ask(server, perform), { signal });
    claim?.granted();
    this.#failures = 0;
    this.#lastFailure = undefined;
    // If the heartbeat was late by less than that, only the node's status shows that the servers have missed it.
    const isMissed = this.#status === 'ready' && reply.status === 'initializing';
    this.#status = reply.status;
    const isReconnect = this.#isDisconnected || isMissed || this.#leftMs() < -MAX_LATENCY_MS;
    const stall = isReconnect && isHeartbeat ? stallCause() : undefined;
    if (stall !== undefined) logger.warn('missed the deadline of a heartbeat', stall);
    this.#isDisconnected = isReconnect && !isHeartbeat;
    this.#contact = { atMs: clock.monotonic(), heartbeatTtlMs: reply.heartbeatTtlMs };
    onReply(reply, { isHeartbeat, isReconnect });
    return reply;
  }

  async #ask(server: string, perform: (server: string) => Promise<HeartbeatReply>): Promise<HeartbeatReply> {
    const { discovery } = this.#deps;
    try {
      const reply = checkHeartbeatReply(server, await perform(server));
      discovery?.observe(server, { isWorking: true });
      return reply;
    } catch (error) {
      // A server that refuses this node does its job.
      const isWorking = [isNodeNotFound, isNotAdmitted, isHeldBack, isPermanentlyRejected].some((is) => is(error));
      discovery?.observe(server, { isWorking });
      throw error;
    }
  }

  #handleFailure(error: unknown): number {
    const { claim, delays, logger, metrics } = this.#deps;
    if (claim !== undefined && isHeldBack(error)) {
      this.#accepted = undefined;
      this.#refused = undefined;
      this.#isDisconnected = true;
      return claim.refused(error);
    }
    this.#failures += 1;
    this.#lastFailure = errorMessage(error);
    const wasRegistered = this.#registrationState === 'registered';
    metrics.incrCounter(wasRegistered ? CLIENT_METRICS.heartbeatFailed : CLIENT_METRICS.registrationFailed);
    if (wasRegistered && isNodeNotFound(error)) {
      logger.warn('node is unknown to the servers; registering again');
      this.#registrationState = 'forgotten';
      this.#accepted = undefined;
      this.#refused = undefined;
      this.#isDisconnected = true;
      return 0;
    }
    const delayMs = delays.afterFailure({
      hasContactedServers: this.#hasContactedServers,
      noLeader: isNoLeader(error),
      failures: this.#failures,
      leftMs: this.#leftMs(),
    });
    if (isNotAdmitted(error)) {
      this.#reportDenial(errorMessage(error));
      return delayMs;
    }
    logger.warn(wasRegistered ? 'heartbeat failed' : 'node registration failed', {
      error: errorMessage(error),
      ...(stallCause() ??
        (isUnreached(error) && {
          advice:
            'check that a server runs at this address, which is from client.servers or from advertise.rpc of a server, and that no firewall blocks it',
        })),
      retry_ms: Math.round(delayMs),
    });
    return delayMs;
  }

  /** Logs each cause once, because it lasts until an operator acts. */
  #reportDenial(error: string): void {
    if (error === this.#denial) return;
    this.#denial = error;
    const { logger, introToken } = this.#deps;
    const { name = '', nodePool = '' } = this.#registration ?? {};
    logger.error('error registering: the servers do not admit this node', {
      error,
      fix: `repeat 'steppe join' with a new token if that has set up this machine; otherwise create a token with 'steppe node intro create -node-name ${name} -node-pool ${nodePool} -t {{.JWT}}', and ${introToken.remedy}. Servers with 'client_introduction { enforcement = "warn" }' need no token`,
    });
  }

  /** Milliseconds until the servers expect a heartbeat; negative if it is late, 0 before the first contact. */
  #leftMs(): number {
    if (this.#contact === undefined) return 0;
    return this.#contact.atMs + this.#contact.heartbeatTtlMs - this.#deps.clock.monotonic();
  }
}
