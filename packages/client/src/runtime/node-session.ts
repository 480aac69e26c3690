import type { HeartbeatReply, NodeRegistration } from '@steppe/domain';
import type { Clock, Logger, Metrics, Random } from '@steppe/runtime';
import { Deferred } from '@steppe/runtime';
import { AllocWatch } from '../alloc/alloc-watch.js';
import type { Allocations } from '../alloc/allocations.js';
import { HeartbeatDelays } from '../heartbeat/heartbeat-delays.js';
import type { Contact, ContactKind } from '../heartbeat/heartbeat-loop.js';
import { HeartbeatLoop } from '../heartbeat/heartbeat-loop.js';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import type { NodeIdentity } from '../identity/node-identity.js';
import type { RegionGuard } from '../region/region-guard.js';
import type { AllocLink } from '../servers/alloc-link.js';
import type { ServerCaller } from '../servers/server-caller.js';
import type { ServerDiscovery } from '../servers/server-discovery.js';
import type { ServerLink } from '../servers/server-link.js';
import type { ServerRebalancer } from '../servers/server-rebalancer.js';
import type { HostVolumeManager } from '../volumes/host-volume-manager.js';
import type { OwnNode } from './client-runtime.js';
import type { LocalNode } from './local-node.js';

export interface NodeSessionDeps {
  readonly identity: NodeIdentity;
  readonly link: ServerLink;
  readonly allocLink: AllocLink | undefined;
  readonly caller: ServerCaller;
  readonly discovery: ServerDiscovery;
  readonly rebalancer: ServerRebalancer;
  readonly region: RegionGuard;
  readonly localNode: Pick<LocalNode, 'refresh' | 'watchDrivers' | 'watchFingerprints' | 'whyNotReady'>;
  readonly allocations: Pick<Allocations, 'apply' | 'contact' | 'ids' | 'outdated' | 'resync' | 'suspend'>;
  readonly hooks: readonly Pick<AllocationHook, 'onlyDeclaredTokens'>[];
  readonly volumes: HostVolumeManager | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

type NodeState = Pick<OwnNode, 'status' | 'schedulingEligibility'>;

interface Lifetime {
  readonly signal: AbortSignal;
}

/** A node's session with the servers: it registers, sends heartbeats, and then watches its allocations and volumes. */
export class NodeSession {
  readonly #deps: NodeSessionDeps;
  readonly #heartbeats: HeartbeatLoop;
  readonly #allocWatch: AllocWatch | undefined;
  readonly #registered = new Deferred<void>();
  readonly #contactListeners = new Set<() => void>();
  #state: NodeState = { status: 'initializing', schedulingEligibility: 'eligible' };

  constructor({ devMode = false }: { readonly devMode?: boolean }, deps: NodeSessionDeps) {
    const { allocations, allocLink, discovery, localNode, region } = deps;
    this.#deps = deps;
    this.#heartbeats = new HeartbeatLoop({
      ...deps,
      delays: new HeartbeatDelays({ devMode }, deps),
      prepare: () => discovery.seed(),
      whyNotReady: () => region.mismatch ?? localNode.whyNotReady,
      onReply: (reply, contact) => this.#applyReply(reply, contact),
    });
    this.#allocWatch =
      allocLink &&
      new AllocWatch({
        ...deps,
        link: allocLink,
        onlyDeclaredTokens: deps.hooks.every((hook) => hook.onlyDeclaredTokens === true),
        onUnknownNode: () => this.#heartbeats.wake(),
      });
    region.attach({
      allocationIds: () => allocations.ids(),
      register: () => this.#heartbeats.registerAgain(),
      onMismatch: () => {
        allocations.suspend();
        this.#restartLoops();
      },
      onResume: (isReplaced) => {
        if (isReplaced) allocations.resync();
        this.#restartLoops();
      },
    });
  }

  /** The node's status and eligibility as of the last reply. */
  get state(): NodeState {
    return this.#state;
  }

  get lastContact(): Contact | undefined {
    return this.#heartbeats.contact;
  }

  get lastFailure(): string | undefined {
    return this.#heartbeats.lastFailure;
  }

  onDidContact(listener: () => void): () => void {
    this.#contactListeners.add(listener);
    return () => this.#contactListeners.delete(listener);
  }

  /** Resolves after the first registration, or on `stop`. */
  get registered(): Promise<void> {
    return this.#registered.promise;
  }

  /** Runs until the signal aborts and `stop` is called. */
  run(registration: NodeRegistration, lifetime: Lifetime): Promise<unknown> {
    const { localNode, rebalancer } = this.#deps;
    const onChange = (): void => this.#heartbeats.update(localNode.refresh());
    return Promise.all([
      this.#heartbeats.run(registration, lifetime),
      // After the heartbeat loop, which would otherwise overwrite an immediate update with `registration`.
      localNode.watchFingerprints(onChange, lifetime),
      localNode.watchDrivers(onChange, lifetime),
      this.#watchVolumes(onChange, lifetime),
      rebalancer.run(lifetime),
      this.#watchAllocations(lifetime),
    ]);
  }

  /** Releases everything that still waits for the first registration. */
  stop(): void {
    this.#registered.resolve();
  }

  /** See {@link ClientRuntime.setServers}. */
  async setServers(addresses: readonly string[], lifetime: Lifetime): Promise<void> {
    if (await this.#deps.discovery.replaceWithReachable(addresses, lifetime)) this.#heartbeats.wake();
  }

  async #watchVolumes(onChange: () => void, lifetime: Lifetime): Promise<void> {
    const { region, volumes } = this.#deps;
    await this.registered;
    if (volumes !== undefined) await region.whileFollowing((following) => volumes.run(onChange, following), lifetime);
  }

  async #watchAllocations(lifetime: Lifetime): Promise<void> {
    await this.registered;
    await this.#allocWatch?.run(lifetime);
  }

  #restartLoops(): void {
    this.#allocWatch?.reset();
    this.#heartbeats.wake();
  }

  #applyReply(reply: HeartbeatReply, contact: ContactKind): void {
    const { allocations, discovery, rebalancer, region } = this.#deps;
    const { servers, nodeCount, status = 'ready', schedulingEligibility = 'eligible' } = reply;
    this.#state = { status, schedulingEligibility };
    if (contact.isHeartbeat) region.heard(reply);
    else region.registered(reply);
    this.#registered.resolve();
    // Foreign servers cannot tell whether the allocations have been replaced elsewhere, so they count as no contact.
    if (region.mismatch === undefined) allocations.contact(contact, reply.heartbeatTtlMs);
    if (contact.isReconnect) this.#allocWatch?.reset();
    rebalancer.observe({ nodeCount });
    if (servers.length > 0) discovery.replace(servers);
    for (const listener of this.#contactListeners) listener();
  }
}
