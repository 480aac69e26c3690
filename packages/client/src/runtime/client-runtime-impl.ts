import type {
  Allocation,
  AllocReport,
  CheckResult,
  DiskExport,
  DriverInfo,
  HeartbeatReply,
  NodeRegistration,
  Secret,
  SignedIdentity,
} from '@steppe/domain';
import { errorMessage, formatGoDuration, msToNanoseconds } from '@steppe/domain';
import type { Clock, Logger, Metrics, Phase, Random, Startable } from '@steppe/runtime';
import { collectByKey, Deferred } from '@steppe/runtime';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AllocParents } from '../alloc-fs/alloc-parents.js';
import { SecretsMounts } from '../alloc-fs/secrets-mounts.js';
import { DiskAllocFolders } from '../alloc-fs/alloc-folders.js';
import type { TaskRestart, TaskSignal } from '../alloc/alloc-runner.js';
import { AllocWatch } from '../alloc/alloc-watch.js';
import type { AllocationState } from '../alloc/allocations.js';
import { Allocations } from '../alloc/allocations.js';
import type { AllocationUsage } from '../alloc/allocation-usage.js';
import { DeniedUsers } from '../hooks/denied-users.js';
import { FileAllocStore, noAllocStore } from '../alloc/file-alloc-store.js';
import type { GarbageCollectorOptions } from '../gc/garbage-collector.js';
import type { HostedTask } from '../task/hosted-task.js';
import { GarbageCollector } from '../gc/garbage-collector.js';
import type { IdentityName } from '../identity/task-tokens.js';
import { visibleHostEnvironment } from '../interpolation/host-environment.js';
import { parentCgroup } from '../cgroups/task-cgroups.js';
import { DriverWatch } from '../drivers/driver-watch.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import type { GroupNetworks } from '../drivers/group-networks.js';
import { AllocFiles } from '../files/alloc-files.js';
import { offeredBridge } from '../fingerprint/bridge-fingerprinter.js';
import type { NodeFingerprint } from '../fingerprint/fingerprint-node.js';
import { fingerprintNode, withFingerprint } from '../fingerprint/fingerprint-node.js';
import type { Fingerprint, Fingerprinter } from '../fingerprint/fingerprinter.js';
import { nodeRegistration } from '../fingerprint/node-registration.js';
import { diskServers } from '../servers/disk-link.js';
import { HeartbeatDelays } from '../heartbeat/heartbeat-delays.js';
import type { ContactKind } from '../heartbeat/heartbeat-loop.js';
import { HeartbeatLoop } from '../heartbeat/heartbeat-loop.js';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import type { HostUsage } from '../host/host-meter.js';
import { currentBoot } from '../alloc/boot.js';
import { HostMeter } from '../host/host-meter.js';
import { readText } from '../host/text-reader.js';
import type { NodeIdentity } from '../identity/node-identity.js';
import { loadNodeIdentity } from '../identity/node-identity.js';
import { CLIENT_METRICS } from '../metrics.js';
import { NamespaceNetworks } from '../networks/namespace-networks.js';
import { runProgram } from '../host/run-program.js';
import type { ClientRuntimeOptions } from '../options.js';
import type { NodeRegion } from '../region/node-region.js';
import { RegionGuard } from '../region/region-guard.js';
import { FileRegionStore, noRegionStore } from '../region/region-record.js';
import type { AllocLink } from '../servers/alloc-link.js';
import { reachableServers } from '../servers/reachable-servers.js';
import type { HostResolver } from '../servers/server-address.js';
import { resolveServerAddress } from '../servers/server-address.js';
import { ServerCaller } from '../servers/server-caller.js';
import type { ServerLink } from '../servers/server-link.js';
import { ServerList } from '../servers/server-list.js';
import { ServerRebalancer } from '../servers/server-rebalancer.js';
import type { VolumeLink } from '../servers/volume-link.js';
import { MkdirPlugin } from '../volumes/mkdir-plugin.js';
import { HostVolumeManager } from '../volumes/host-volume-manager.js';
import type { ClientRuntime, OwnNode } from './client-runtime.js';
import { FingerprintLists } from './fingerprint-lists.js';
import { allowlist, denylist, listOption, permittedNames, warnAboutUnknownNames } from './permitted-names.js';

export interface ClientRuntimeDeps {
  readonly link: ServerLink;
  /** Without it, the node runs no allocations. */
  readonly allocLink?: AllocLink | undefined;
  /** Without it, volumes cannot be created on the node. */
  readonly volumeLink?: VolumeLink | undefined;
  /** Task drivers. */
  readonly drivers?: readonly TaskDriver[];
  /** Work around the tasks of allocations. */
  readonly hooks?: readonly AllocationHook[];
  readonly fingerprinters: readonly Fingerprinter[];
  /** Creates networks for groups whose drivers create none; default: with the programs `ip` and `nft`. */
  readonly groupNetworks?: GroupNetworks;
  readonly resolve: HostResolver;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

const DEFAULT_RPC_HOLD_TIMEOUT_MS = 5_000;
const DEFAULT_FINGERPRINT_TIMEOUT_MS = 10_000;
const DEFAULT_MAX_KILL_TIMEOUT_MS = 30_000;
const DEFAULT_MAX_ALLOCS = 50;
/** Time to stop the client besides killing its tasks, milliseconds. */
const CLEANUP_MS = 5_000;
const GARBAGE: GarbageCollectorOptions = { intervalMs: 60_000, maxDiskPercent: 80, maxInodePercent: 70 };

/**
 * Makes this agent a node of the region. The start waits only for fingerprints. Registration and heartbeats run in the
 * background, so that a client can start before its servers.
 */
export class ClientRuntimeImpl implements ClientRuntime, Startable {
  readonly name = 'client-runtime';
  readonly phase: Phase = 'work';
  readonly #options: ClientRuntimeOptions;
  readonly #deps: ClientRuntimeDeps;
  readonly #fingerprintLists: FingerprintLists;
  readonly #fingerprinters: readonly Fingerprinter[];
  readonly #identity: NodeIdentity;
  readonly #servers: ServerList;
  readonly #rebalancer: ServerRebalancer;
  readonly #heartbeats: HeartbeatLoop;
  readonly #caller: ServerCaller;
  readonly #drivers: ReadonlyMap<string, TaskDriver>;
  readonly #secrets: SecretsMounts;
  readonly #folders: DiskAllocFolders;
  readonly #region: RegionGuard;
  readonly #allocations: Allocations;
  readonly #host: HostMeter;
  readonly #collector: GarbageCollector;
  readonly #watch: AllocWatch | undefined;
  readonly #volumes: HostVolumeManager | undefined;
  readonly #registered = new Deferred<void>();
  readonly #driverWatch: DriverWatch;
  #registration: NodeRegistration | undefined;
  #standing: Pick<OwnNode, 'status' | 'schedulingEligibility'> = {
    status: 'initializing',
    schedulingEligibility: 'eligible',
  };
  readonly #abort = new AbortController();
  #running: Promise<unknown> = Promise.resolve();

  /** @throws CLIENT_IDENTITY_INVALID; an `Error` if two fingerprinters or two drivers have the same name */
  constructor(options: ClientRuntimeOptions, deps: ClientRuntimeDeps) {
    const { devMode = false, stateFolder, rpcHoldTimeoutMs = DEFAULT_RPC_HOLD_TIMEOUT_MS, lists = {} } = options;
    this.#options = options;
    this.#deps = deps;
    this.#fingerprintLists = new FingerprintLists(lists);
    const fingerprinters = collectByKey('Fingerprinter', deps.fingerprinters, ({ name }) => name);
    this.#fingerprinters = this.#fingerprintLists.select([...fingerprinters.values()]);
    this.#identity = loadNodeIdentity(stateFolder, deps);
    const servers = new ServerList(deps);
    this.#servers = servers;
    this.#rebalancer = new ServerRebalancer({ ...deps, servers });
    const caller = new ServerCaller({ holdTimeoutMs: rpcHoldTimeoutMs }, { ...deps, servers });
    this.#caller = caller;
    this.#heartbeats = new HeartbeatLoop({
      ...deps,
      identity: this.#identity,
      caller,
      delays: new HeartbeatDelays({ devMode }, deps),
      prepare: () => this.#seed(),
      whyNotReady: () => this.#region.mismatch,
      onReply: (reply, contact) => this.#learn(reply, contact),
    });
    const mayUse = permittedNames('driver', lists);
    const drivers = (deps.drivers ?? []).filter(({ name }) => mayUse(name));
    this.#drivers = collectByKey('TaskDriver', drivers, ({ name }) => name);
    const { fingerprintTimeoutMs: timeoutMs = DEFAULT_FINGERPRINT_TIMEOUT_MS } = options;
    this.#driverWatch = new DriverWatch(this.#drivers.values(), { nodeId: this.nodeId, timeoutMs }, deps);
    const parents = this.#allocParents();
    const allocFolder = parents.current;
    const above = [options.dataFolder, stateFolder].filter((folder) => folder !== undefined);
    this.#secrets = new SecretsMounts(
      { allocations: allocFolder, isEnabled: lists['alloc_dir.mounts'] !== 'false' },
      deps,
    );
    this.#folders = new DiskAllocFolders(parents, { above, secrets: this.#secrets });
    this.#region = this.#createRegionGuard();
    this.#allocations = this.#createAllocations();
    this.#host = new HostMeter({ allocFolder }, deps);
    this.#collector = new GarbageCollector(
      { ...GARBAGE, ...options.garbage },
      { ...deps, usage: () => this.#host.allocDisk(), collectOldest: () => this.#allocations.collectOldest() },
    );
    const { allocLink, volumeLink } = deps;
    const identity = this.#identity;
    if (volumeLink !== undefined) {
      const plugins = [new MkdirPlugin(this.#volumesFolder)];
      const file = this.#isTransient || stateFolder === undefined ? undefined : join(stateFolder, 'volumes.json');
      this.#volumes = new HostVolumeManager({ ...deps, link: volumeLink, identity, caller, plugins, file });
    }
    if (allocLink !== undefined) {
      const followers = { allocations: this.#allocations, region: this.#region };
      const onUnknownNode = (): void => this.#heartbeats.wake();
      this.#watch = new AllocWatch({ ...deps, ...followers, onUnknownNode, link: allocLink, identity, caller });
    }
  }

  /** An agent that ends its tasks waits for them. */
  get stopTimeoutMs(): number {
    return this.#isTransient ? this.#allocations.killTimeoutMs + CLEANUP_MS : 0;
  }

  get nodeId(): string {
    return this.#identity.id;
  }

  get nodeSecret(): Secret {
    return this.#identity.secret;
  }

  get region(): NodeRegion {
    return this.#region;
  }

  async start({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { fingerprintTimeoutMs: timeoutMs = DEFAULT_FINGERPRINT_TIMEOUT_MS } = this.#options;
    const [found] = await Promise.all([
      fingerprintNode(this.#fingerprinters, { timeoutMs }, this.#deps),
      this.#driverWatch.start(),
    ]);
    signal.throwIfAborted();
    this.#warnAboutUnknownNames();
    this.#warnAboutNodeDriver();
    await this.#volumes?.restore();
    const registration = this.#describe(found);
    await this.#allocations.restore();
    await this.#region.load(
      this.nodeId,
      this.allocations().map(({ allocation }) => allocation),
    );
    const lifetime = { signal: this.#abort.signal };
    let latest = found;
    const update = (): void => this.#heartbeats.update(this.#describe(latest));
    const foundLater = (fingerprint: Fingerprint): void => {
      latest = withFingerprint(latest, fingerprint);
      update();
    };
    this.#running = Promise.all([
      ...this.#fingerprinters.map((fingerprinter) => fingerprinter.follow?.(foundLater, lifetime)),
      this.#heartbeats.run(registration, lifetime),
      this.#driverWatch.run(update, lifetime),
      this.#keepVolumes(update, lifetime),
      this.#rebalancer.run(lifetime),
      this.#takeWork(lifetime),
      this.#collector.run(lifetime),
    ]);
  }

  /**
   * Stops the client. Tasks keep running, unless this is a development agent or has no state folder to recover them
   * from.
   */
  async stop(): Promise<void> {
    this.#abort.abort(new Error('the client is stopping'));
    this.#registered.resolve();
    await this.#running;
    await this.#allocations.stop({ killTasks: this.#isTransient });
    await Promise.all([this.#secrets.flush(), this.#region.flush()]);
    if (this.#isTransient && this.#options.allocFolder === undefined) await this.#folders.removeAll();
    if (this.#isTransient && this.#options.volumesFolder === undefined) {
      await rm(this.#volumesFolder, { recursive: true, force: true });
    }
  }

  allocations(): readonly AllocationState[] {
    return this.#allocations.list();
  }

  files(allocId: string): AllocFiles {
    const { id, group } = this.#allocations.get(allocId);
    return new AllocFiles(this.#folders.root(id), { tasks: (group?.tasks ?? []).map(({ name }) => name) }, this.#deps);
  }

  usage(allocId: string): Promise<AllocationUsage> {
    return this.#allocations.usage(allocId);
  }

  task(allocId: string, name: string): HostedTask {
    return this.#allocations.get(allocId).task(name);
  }

  checks(allocId: string): readonly CheckResult[] {
    return this.#allocations.get(allocId).checks;
  }

  metadata(): Readonly<Record<string, string>> {
    return this.#options.node.meta;
  }

  hostUsage(): Promise<HostUsage> {
    return this.#host.read({ cpuShares: this.#registration?.resources.cpuShares ?? 0 });
  }

  collect(allocId: string): Promise<void> {
    return this.#allocations.collect(allocId);
  }

  collectAll(): Promise<void> {
    return this.#allocations.collectAll();
  }

  async *exportDisk(order: DiskExport): AsyncGenerator<Uint8Array> {
    // Until then, the allocations have not been restored and the servers may be those of another region.
    await this.#registered.promise;
    yield* this.#allocations.handovers.upload(order);
  }

  deliverDisks({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    return this.#allocations.handovers.deliver(signal);
  }

  async restart(allocId: string, restart: TaskRestart): Promise<void> {
    await this.#allocations.get(allocId).restart(restart);
  }

  async signal(allocId: string, signal: TaskSignal): Promise<void> {
    await this.#allocations.get(allocId).signal(signal);
  }

  node(): OwnNode | undefined {
    return this.#registration === undefined ? undefined : { ...this.#registration, ...this.#standing };
  }

  servers(): readonly string[] {
    return this.#servers.all();
  }

  async setServers(addresses: readonly string[]): Promise<void> {
    const { signal } = this.#abort;
    this.#use(await reachableServers(addresses, this.#deps, { signal }), { wake: true });
  }

  stats(): Readonly<Record<string, string>> {
    const { contact } = this.#heartbeats;
    const { retained } = this.#region.record;
    return {
      ...(retained.length > 0 && { retained_allocations: retained.join(',') }),
      node_id: this.nodeId,
      known_servers: this.servers().join(','),
      num_allocations: `${this.allocations().length}`,
      // There is no duration before the first contact.
      last_heartbeat: contact === undefined ? 'never' : goDuration(this.#deps.clock.monotonic() - contact.atMs),
      heartbeat_ttl: goDuration(contact?.heartbeatTtlMs ?? 0),
    };
  }

  #warnAboutUnknownNames(): void {
    const { fingerprinters, drivers = [], logger } = this.#deps;
    this.#fingerprintLists.warnAboutUnknownNames(fingerprinters, logger);
    const names = allowlist('driver', this.#options.lists ?? {}) ?? [];
    warnAboutUnknownNames('driver.allowlist', { names, known: drivers.map(({ name }) => name) }, logger);
  }

  /** Unlike `raw_exec`, this driver is on by default. */
  #warnAboutNodeDriver(): void {
    const { devMode = false, lists = {} } = this.#options;
    const isChosen = allowlist('driver', lists)?.has('node') === true;
    if (devMode || isChosen || !this.#drivers.has('node') || process.getuid?.() !== 0) return;
    this.#deps.logger.warn('the driver "node" runs the code of every job as root', {
      fix: 'add it to the client option "driver.denylist", or to "driver.allowlist" if all jobs are trusted',
    });
  }

  /** Offers groups their own network if a driver can create it, even if the agent cannot. */
  #withBridge(found: NodeFingerprint, drivers: Readonly<Record<string, DriverInfo>>): NodeFingerprint {
    if (this.#fingerprintLists.denies('bridge')) return found;
    const isOffered = found.resources.interfaces?.some(({ mode }) => mode === 'bridge') === true;
    const canCreate = [...this.#drivers.values()].some(
      ({ name, groupNetworks }) => groupNetworks !== undefined && drivers[name]?.healthy === true,
    );
    return isOffered || !canCreate ? found : withFingerprint(found, offeredBridge(this.#options.bridge ?? {}));
  }

  /** Describes the node with the current state of its drivers. */
  #describe(found: NodeFingerprint): NodeRegistration {
    const { drivers, attributes } = this.#driverWatch.found;
    const offered = this.#withBridge(found, drivers);
    const ofVolumes = this.#volumes?.attributes;
    const permitted = this.#fingerprintLists.withoutDenied({ ...offered.attributes, ...attributes, ...ofVolumes });
    const all = { ...offered, drivers, attributes: permitted };
    const { node } = this.#options;
    const hostVolumes = { ...this.#volumes?.volumes, ...node.hostVolumes };
    this.#registration = nodeRegistration(this.nodeId, { ...node, hostVolumes }, all);
    return this.#registration;
  }

  /** Uses the configured servers, without pinging them, while no others are known. */
  async #seed(): Promise<void> {
    if (this.#servers.size > 0) return;
    const { logger, resolve } = this.#deps;
    const seeds = await Promise.all(
      this.#options.seeds().map(async (address) => {
        try {
          return [await resolveServerAddress(address, resolve)];
        } catch (error) {
          logger.warn('ignoring unusable server address', { address, error: errorMessage(error) });
          return [];
        }
      }),
    );
    // Servers may have been set while the names were being resolved.
    if (this.#servers.size === 0) this.#use(seeds.flat());
  }

  /** Whether the agent removes its tasks and data when it stops. */
  get #isTransient(): boolean {
    const { devMode = false, stateFolder } = this.#options;
    return devMode || stateFolder === undefined;
  }

  #allocParents(): AllocParents {
    const { allocFolder, dataFolder, stateFolder } = this.#options;
    if (allocFolder !== undefined) return new AllocParents(allocFolder);
    if (this.#isTransient || stateFolder === undefined) {
      // Short, because the path of a socket in it has at most 107 bytes.
      return new AllocParents(join(tmpdir(), `steppe-${this.nodeId.slice(0, 8)}`));
    }
    const [wanted, legacy] = [join(dataFolder ?? stateFolder, 'alloc'), join(stateFolder, 'alloc')];
    const parents = new AllocParents(wanted, { legacy, mayHaveForeign: true });
    if (parents.isHeldBack) {
      this.#deps.logger.warn('allocations stay in the directory of an earlier release', {
        directory: legacy,
        reason: `ephemeral disks cannot be moved to ${wanted}`,
        fix: 'set client.alloc_dir to it, or drain the node, collect its allocations and restart the agent',
      });
    }
    return parents;
  }

  #createRegionGuard(): RegionGuard {
    const { stateFolder } = this.#options;
    const file = this.#isTransient || stateFolder === undefined ? undefined : join(stateFolder, 'region.json');
    return new RegionGuard({
      store: file === undefined ? noRegionStore : new FileRegionStore(file, this.#deps),
      allocationIds: () => this.#allocations.ids(),
      register: () => this.#heartbeats.registerAgain(),
      onMismatch: () => {
        this.#allocations.suspend();
        this.#watch?.reset();
        this.#heartbeats.wake();
      },
      onResume: (isReplaced) => {
        if (isReplaced) this.#allocations.resync();
        this.#watch?.reset();
        this.#heartbeats.wake();
      },
      logger: this.#deps.logger,
    });
  }

  #createAllocations(): Allocations {
    const { node, bridge = {}, environment = {}, maxAllocs = DEFAULT_MAX_ALLOCS, stateFolder } = this.#options;
    const { maxKillTimeoutMs = DEFAULT_MAX_KILL_TIMEOUT_MS, lists = {} } = this.#options;
    const disks = this.#deps.allocLink?.disks;
    return new Allocations(
      { maxKillTimeoutMs, maxAllocs },
      {
        ...this.#deps,
        drivers: this.#drivers,
        hooks: [...collectByKey('AllocationHook', this.#deps.hooks ?? [], ({ name }) => name).values()],
        folders: this.#folders,
        diskServers: disks && diskServers(disks, this.#identity, () => this.servers()),
        region: this.#region,
        networks: {
          own: this.#deps.groupNetworks ?? new NamespaceNetworks({ run: runProgram }),
          bridge,
          hasHostNetworks: Object.keys(node.hostNetworks ?? {}).length > 0,
        },
        read: readText,
        boot: currentBoot(this.#deps.clock),
        store:
          this.#isTransient || stateFolder === undefined
            ? noAllocStore
            : new FileAllocStore(join(stateFolder, 'allocs'), this.#deps),
        node: () => this.#registration as NodeRegistration,
        host: visibleHostEnvironment(environment, denylist('env', lists)),
        deniedUsers: new DeniedUsers({
          users: denylist('user', lists),
          drivers: listOption(lists, 'user.checked_drivers'),
        }),
        parentCgroup: parentCgroup(this.#options.cgroupParent),
        send: (reports) => this.#report(reports),
        signIdentities: (allocation, names) => this.#signIdentities(allocation, names),
      },
    );
  }

  get #volumesFolder(): string {
    return this.#options.volumesFolder ?? join(tmpdir(), `steppe-volumes-${this.nodeId}`);
  }

  /** Creates volumes for the servers, once the node is registered. */
  async #keepVolumes(onChange: () => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    await this.#registered.promise;
    const volumes = this.#volumes;
    if (volumes === undefined) return;
    await this.#region.whileFollowing((following) => volumes.run(onChange, following), { signal });
  }

  /** Runs allocations from the servers, once the node is registered. */
  async #takeWork(lifetime: { readonly signal: AbortSignal }): Promise<void> {
    await this.#registered.promise;
    await this.#watch?.run(lifetime);
  }

  async #report(reports: readonly AllocReport[]): Promise<void> {
    const { signal } = this.#abort;
    const link = this.#deps.allocLink;
    const options = { signal, epoch: this.#region.epoch };
    await this.#caller.call(async (server) => link?.updateAllocs(server, this.#identity, reports, options), options);
  }

  async #signIdentities(
    { id, allocModifyIndex }: Allocation,
    names: readonly IdentityName[],
  ): Promise<readonly SignedIdentity[]> {
    const { signal } = this.#abort;
    const { allocLink } = this.#deps;
    const query = { allocId: id, names, minIndex: allocModifyIndex };
    return this.#caller.call(
      async (server) => (await allocLink?.signIdentities(server, this.#identity, query, { signal })) ?? [],
      { signal },
    );
  }

  /** Applies a reply: the region's server list replaces the known one, unless it is empty. */
  #learn(reply: HeartbeatReply, contact: ContactKind): void {
    const { servers, nodeCount, status = 'ready', schedulingEligibility = 'eligible' } = reply;
    this.#standing = { status, schedulingEligibility };
    if (contact.isHeartbeat) this.#region.heard(reply);
    else this.#region.registered(reply);
    this.#registered.resolve();
    // Foreign servers cannot tell whether the allocations have been replaced elsewhere, so they count as no contact.
    if (this.#region.mismatch === undefined) this.#allocations.contact(contact, reply.heartbeatTtlMs);
    if (contact.isReconnect) this.#watch?.reset();
    this.#rebalancer.observe({ nodeCount });
    if (servers.length > 0) this.#use(servers);
  }

  #use(servers: readonly string[], { wake = false } = {}): void {
    if (!this.#servers.replace(servers)) return;
    this.#deps.metrics.setGauge(CLIENT_METRICS.knownServers, this.#servers.size);
    this.#deps.logger.info('server list changed', { servers: this.#servers.all().join(',') });
    if (wake) this.#heartbeats.wake();
  }
}

/** Rounds to whole milliseconds. */
const goDuration = (ms: number): string => formatGoDuration(msToNanoseconds(Math.round(ms)));
