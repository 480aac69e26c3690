import type { HeartbeatReply, NodeRegistration } from '@steppe/domain';
import { KEPT_DATA_NOTICE } from '@steppe/domain/internal';
import { Deferred, sleep, type Clock, type Logger, type Metrics, type Random } from '@steppe/runtime';
import { BackgroundWork, ProgressProbe, withSignals } from '@steppe/runtime/internal';
import { AllocWatch } from '../alloc/alloc-watch.js';
import type { Allocations } from '../alloc/allocations.js';
import type { DiskPressure } from '../gc/disk-pressure.js';
import { HeartbeatDelays } from '../heartbeat/heartbeat-delays.js';
import { HeartbeatLoop, type Contact, type ContactKind } from '../heartbeat/heartbeat-loop.js';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import { IntroductionToken, type IntroductionTokenOptions } from '../identity/introduction-token.js';
import { NodeClaim } from '../identity/node-claim.js';
import type { NodeIdentity } from '../identity/node-identity.js';
import { SignedIdentity, type IdentityClaims } from '../identity/signed-identity.js';
import type { RegionGuard } from '../region/region-guard.js';
import type { AllocLink } from '../servers/alloc-link.js';
import type { ServerCaller } from '../servers/server-caller.js';
import type { ServerDiscovery } from '../servers/server-discovery.js';
import type { ServerLink } from '../servers/server-link.js';
import type { ServerRebalancer } from '../servers/server-rebalancer.js';
import type { HostVolumeManager } from '../volumes/host-volume-manager.js';
import type { OwnNode } from './client-runtime.js';
import type { LocalNode } from './local-node.js';
import type { NodeStorage } from './node-storage.js';

export interface NodeSessionDeps {
  readonly identity: NodeIdentity;
  /** Tells this machine from its copies. */
  readonly machine: string;
  /** Without it, the node's signed identity is kept in memory. */
  readonly storage?: Pick<NodeStorage, 'statePath' | 'allocRoot'>;
  readonly link: ServerLink;
  readonly allocLink: AllocLink | undefined;
  readonly caller: ServerCaller;
  readonly discovery: ServerDiscovery;
  readonly rebalancer: ServerRebalancer;
  readonly region: RegionGuard;
  readonly localNode: Pick<LocalNode, 'refresh' | 'watchDrivers' | 'watchFingerprints' | 'whyNotReady'> &
    Partial<Pick<LocalNode, 'hostVolumes'>>;
  readonly diskPressure?: Pick<DiskPressure, 'description'>;
  readonly allocations: Pick<
    Allocations,
    'apply' | 'contact' | 'ids' | 'outdated' | 'resync' | 'surrender' | 'suspend'
  >;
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

const IDENTITY_WAIT_MS = 3_000;

/** A node's session with the servers: it registers, sends heartbeats, and then watches its allocations and volumes. */
export class NodeSession {
  readonly #deps: NodeSessionDeps;
  readonly #heartbeats: HeartbeatLoop;
  readonly #claim: NodeClaim;
  readonly #allocWatch: AllocWatch | undefined;
  readonly #progress: ProgressProbe;
  readonly #signedIdentity: SignedIdentity;
  readonly #registered = new Deferred<void>();
  readonly #contactListeners = new Set<() => void>();
  /** Ends the waits for the first identity. Unlike a promise, it retains none that have timed out. */
  readonly #identified = new AbortController();
  #lifetime: Lifetime = { signal: AbortSignal.abort() };
  #state: NodeState = { status: 'initializing', schedulingEligibility: 'eligible' };

  constructor(options: IntroductionTokenOptions & { readonly devMode?: boolean }, deps: NodeSessionDeps) {
    const { devMode = false } = options;
    const { allocations, allocLink, discovery, localNode, region } = deps;
    this.#deps = deps;
    const file = deps.storage?.statePath('identity.jwt');
    this.#signedIdentity = new SignedIdentity({ nodeId: deps.identity.id, file }, deps);
    const directories = [deps.storage?.statePath(''), deps.storage?.allocRoot].filter((path) => path !== undefined);
    this.#progress = new ProgressProbe({ directories, onChange: () => this.#heartbeats.wake() }, deps);
    const onCopy = (): void => allocations.surrender({ stopsTasks: region.surrender() });
    this.#claim = new NodeClaim(deps.machine, { ...deps, onCopy });
    this.#heartbeats = new HeartbeatLoop({
      ...deps,
      claim: this.#claim,
      signedIdentity: this.#signedIdentity,
      introToken: new IntroductionToken(options, deps),
      delays: new HeartbeatDelays({ devMode }, deps),
      prepare: (lifetime) => discovery.seed(lifetime),
      whyNotReady: () => region.mismatch ?? this.stall?.message ?? localNode.whyNotReady,
      warning: () =>
        [
          deps.diskPressure?.description,
          region.kept.length > 0 && KEPT_DATA_NOTICE,
          ...(localNode.hostVolumes?.notices ?? []),
        ]
          .filter(Boolean)
          .join('; ') || undefined,
      onRequest: () => region.asking(),
      onReply: (reply, contact) => this.#applyReply(reply, contact),
    });
    this.#allocWatch =
      allocLink &&
      new AllocWatch({
        ...deps,
        link: allocLink,
        onlyDeclaredTokens: deps.hooks.every((hook) => hook.onlyDeclaredTokens === true),
        isHeldBack: () => this.heldBack !== undefined,
        onUnknownNode: () => this.#heartbeats.wake(),
        onStallChange: () => this.#heartbeats.wake(),
      });
    region.attach({
      allocationIds: () => allocations.ids(),
      onKeptChange: () => this.#heartbeats.wake(),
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

  /** See {@link ClientRuntime.stall}. */
  get stall(): { readonly code: string; readonly message: string } | undefined {
    return this.#progress.problem ?? this.#allocWatch?.stall;
  }

  onDidContact(listener: () => void): () => void {
    this.#contactListeners.add(listener);
    return () => this.#contactListeners.delete(listener);
  }

  /** Resolves after the first registration, or on `stop`. */
  get registered(): Promise<void> {
    return this.#registered.promise;
  }

  /** See {@link ClientRuntime.isRefused}. */
  get isRefused(): boolean {
    return this.#heartbeats.isRefused;
  }

  /** See {@link ClientRuntime.heldBack}. */
  get heldBack(): string | undefined {
    return this.#claim.refusal;
  }

  /** Reads what an earlier agent has stored. Call it before `run`. */
  async load(): Promise<void> {
    await Promise.all([this.#signedIdentity.load(), this.#deps.discovery.remembered.settled()]);
  }

  /** See {@link ClientRuntime.rememberedServers}. */
  rememberedServers(): Promise<readonly string[]> {
    return this.#deps.discovery.remembered.list();
  }

  /** Runs until the signal aborts and `stop` is called. */
  run(registration: NodeRegistration, lifetime: Lifetime): Promise<unknown> {
    const { discovery, localNode, rebalancer } = this.#deps;
    const onChange = (): void => this.refresh();
    this.#lifetime = lifetime;
    this.#progress.start();
    return Promise.all([
      BackgroundWork.loop('send heartbeats', this.#heartbeats.run(registration, lifetime)).then(() =>
        Promise.all([this.#signedIdentity.flush(), discovery.remembered.settled()]),
      ),
      // After the heartbeat loop, which would otherwise overwrite an immediate update with `registration`.
      localNode.watchFingerprints(onChange, lifetime),
      localNode.watchDrivers(onChange, lifetime),
      localNode.hostVolumes?.run(onChange, lifetime),
      this.#watchVolumes(onChange, lifetime),
      rebalancer.run(lifetime),
      BackgroundWork.loop('watch allocations', this.#watchAllocations(lifetime)),
    ]);
  }

  /** Registers the node again, because its description has changed. */
  refresh(): void {
    this.#heartbeats.update(this.#deps.localNode.refresh());
  }

  /** See {@link ClientRuntime.identityClaims}. */
  async identityClaims(): Promise<IdentityClaims | undefined> {
    if (this.#signedIdentity.claims === undefined) {
      // The first nodes of a region register before it has a root key.
      this.renewIdentity();
      await withSignals([this.#identified.signal], (signal) =>
        sleep(this.#deps.clock, IDENTITY_WAIT_MS, { signal }),
      ).catch(() => undefined);
    }
    return this.#signedIdentity.claims;
  }

  renewIdentity(): void {
    this.#signedIdentity.requestRenewal();
    this.#heartbeats.wake();
  }

  /** Releases everything that still waits for the first registration. */
  stop(): void {
    this.#progress.stop();
    this.#registered.resolve();
    this.#identified.abort();
  }

  /** See {@link ClientRuntime.setServers}. */
  async setServers(addresses: readonly string[], lifetime: Lifetime): Promise<void> {
    if (await this.#deps.discovery.replaceWithReachable(addresses, lifetime)) this.#heartbeats.wake();
  }

  async #watchVolumes(onChange: () => void, lifetime: Lifetime): Promise<void> {
    const { region, volumes } = this.#deps;
    await this.registered;
    if (volumes !== undefined)
      await region.runWhileFollowing((following) => volumes.run(onChange, following), lifetime);
  }

  async #watchAllocations(lifetime: Lifetime): Promise<void> {
    await this.registered;
    await this.#allocWatch?.run(lifetime);
  }

  #restartLoops(): void {
    this.#allocWatch?.reset();
    this.#heartbeats.wake();
  }

  /** Another server may have the state of the node's region. */
  async #leaveForeignServer(): Promise<void> {
    if (await this.#deps.discovery.avoidCurrent(this.#lifetime)) this.#heartbeats.wake();
  }

  #applyReply(reply: HeartbeatReply, contact: ContactKind): void {
    const { allocations, discovery, rebalancer, region } = this.#deps;
    const { servers, nodeCount, status = 'ready', schedulingEligibility = 'eligible' } = reply;
    this.#state = { status, schedulingEligibility };
    if (reply.identity !== undefined) {
      this.#signedIdentity.replace(reply.identity);
      this.#identified.abort();
    }
    if (contact.isHeartbeat) region.checkHeartbeat(reply);
    else region.registered(reply);
    this.#registered.resolve();
    // Foreign servers cannot tell whether the allocations have been replaced elsewhere, so they count as no contact.
    if (region.mismatch === undefined) allocations.contact(contact, reply.heartbeatTtlMs);
    if (contact.isReconnect) this.#allocWatch?.reset();
    rebalancer.observe({ nodeCount });
    if (region.mismatch === undefined) {
      this.#allocWatch?.compare(reply.allocIndex);
      if (servers.length > 0) void discovery.adopt(servers, this.#lifetime, reply.outerServers);
    } else if (contact.isHeartbeat && reply.region?.epoch === region.seenEpoch) void this.#leaveForeignServer();
    for (const listener of this.#contactListeners) listener();
  }
}
