import type { CheckResult } from '@steppe/domain';
import type { DiskExport } from '@steppe/domain/internal';
import type { Phase, Startable } from '@steppe/runtime';
import { BackgroundWork } from '@steppe/runtime/internal';
import type { Secret } from '@steppe/values';
import { formatDurationMs } from '@steppe/values/internal';
import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import type { TaskRestart, TaskSignal } from '../alloc/alloc-runner.js';
import type { AllocationUsage } from '../alloc/allocation-usage.js';
import type { AllocationState } from '../alloc/allocations.js';
import { AllocFiles } from '../files/alloc-files.js';
import type { FingerprintProblem } from '../fingerprint/readiness.js';
import type { HostUsage } from '../host/host-meter.js';
import type { IdentityClaims } from '../identity/signed-identity.js';
import type { ClientRuntimeOptions } from '../options.js';
import type { NodeRegion } from '../region/node-region.js';
import type { HostedTask } from '../task/hosted-task.js';
import type { ClientRuntime, OwnNode } from './client-runtime.js';
import type { MetadataChanges } from './dynamic-metadata.js';
import { createParts, type ClientRuntimeDeps, type RuntimeParts } from './parts/create-parts.js';

/** Time that a stop may take in addition to killing tasks. */
const CLEANUP_MS = 5_000;

/**
 * Makes this agent a node of the region. The start waits only for fingerprints. Registration and heartbeats run in the
 * background, so that a client can start before its servers.
 */
export class ClientRuntimeImpl implements ClientRuntime, Startable {
  readonly name = 'client-runtime';
  readonly phase: Phase = 'work';
  readonly #parts: RuntimeParts;
  #running: Promise<unknown> = Promise.resolve();
  #starting: Promise<void> | undefined;

  /** @internal For `clientModule`, which shares the parts with other bindings. */
  constructor(parts: RuntimeParts);
  /** @throws CLIENT_IDENTITY_INVALID; an `Error` if two fingerprinters, drivers or hooks have the same name */
  constructor(options: ClientRuntimeOptions, deps: ClientRuntimeDeps);
  constructor(...args: [RuntimeParts] | [ClientRuntimeOptions, ClientRuntimeDeps]) {
    this.#parts = args.length === 1 ? args[0] : createParts(...args);
  }

  /** A transient agent waits for its tasks to be killed. */
  get stopTimeoutMs(): number {
    const { allocations, storage } = this.#parts;
    return storage.isTransient ? allocations.killTimeoutMs + CLEANUP_MS : 0;
  }

  get nodeId(): string {
    return this.#parts.identity.id;
  }

  get nodeSecret(): Secret {
    return this.#parts.identity.secret;
  }

  get region(): NodeRegion {
    return this.#parts.region;
  }

  start(options: { readonly signal: AbortSignal }): Promise<void> {
    this.#starting = this.#start(options);
    return this.#starting;
  }

  async #start({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    const { allocations, collector, csi, diskPressure, localNode, region, session, shutdown } = this.#parts;
    await csi?.service.start(csi.host);
    const registration = await localNode.start({ signal });
    await allocations.restore();
    const restored = allocations.list().map(({ allocation }) => allocation);
    await Promise.all([region.load(this.nodeId, restored), session.load()]);
    // All loops of the node listen, and so does each ping of a search for servers.
    setMaxListeners(0, shutdown.signal);
    const lifetime = { signal: shutdown.signal };
    this.#running = Promise.all([
      // A restored CSI plugin may have changed it.
      session.run(localNode.registration ?? registration, lifetime),
      BackgroundWork.loop('collect ended allocations', collector.run(lifetime)),
      diskPressure?.run(lifetime),
    ]);
  }

  /** Tasks keep running, unless this is a development agent or there is no state directory to recover them from. */
  async stop(): Promise<void> {
    const { allocations, csi, region, session, shutdown, storage } = this.#parts;
    shutdown.abort(new Error('the client is stopping'));
    session.stop();
    await this.#running;
    await allocations.stop({ killTasks: storage.isTransient });
    await Promise.all([storage.close(), region.flush(), csi?.service.stop()]);
  }

  async stopTasks(): Promise<boolean> {
    const { allocations, csi, localNode, shutdown, storage } = this.#parts;
    // No later agent could start them again, so `stop` ends their allocations.
    if (storage.isTransient && this.#starting !== undefined) return true;
    allocations.beginShutdown();
    if (this.#starting !== undefined) return this.#starting.then(() => allocations.halt());
    try {
      await csi?.service.start(csi.host);
      // Drivers are given the settings of a task, which may refer to attributes of the node.
      await localNode.start({ signal: shutdown.signal });
      await allocations.restore();
      return await allocations.halt();
    } finally {
      shutdown.abort(new Error('the client is stopping'));
      await allocations.stop({ killTasks: false });
      await Promise.all([storage.close(), csi?.service.stop()]);
    }
  }

  allocations(): readonly AllocationState[] {
    return this.#parts.allocations.list();
  }

  files(allocId: string): AllocFiles {
    const { allocations, storage, clock } = this.#parts;
    const { id, group } = allocations.get(allocId);
    const tasks = (group?.tasks ?? []).map(({ name }) => name);
    return new AllocFiles(storage.directories.root(id), { tasks }, { clock });
  }

  usage(allocId: string): Promise<AllocationUsage> {
    return this.#parts.allocations.usage(allocId);
  }

  task(allocId: string, name: string): HostedTask {
    return this.#parts.allocations.get(allocId).task(name);
  }

  async connect(allocId: string, label: string, { signal }: { readonly signal: AbortSignal }): Promise<Socket> {
    return this.#parts.allocations.get(allocId).connect(label, signal);
  }

  checks(allocId: string): readonly CheckResult[] {
    return this.#parts.allocations.get(allocId).checks;
  }

  metadata(): Readonly<Record<string, string>> {
    return this.#parts.options.node.meta;
  }

  dynamicMetadata(): MetadataChanges {
    return this.#parts.localNode.metadata.overrides;
  }

  async applyMetadata(changes: MetadataChanges): Promise<void> {
    const { localNode, session } = this.#parts;
    await this.#starting;
    await localNode.metadata.apply(changes);
    session.refresh();
  }

  identityClaims(): Promise<IdentityClaims | undefined> {
    return this.#parts.session.identityClaims();
  }

  renewIdentity(): void {
    this.#parts.session.renewIdentity();
  }

  isRefused(): boolean {
    return this.#parts.session.isRefused;
  }

  heldBack(): string | undefined {
    return this.#parts.session.heldBack;
  }

  hostUsage(): Promise<HostUsage> {
    const { hostMeter, localNode } = this.#parts;
    return hostMeter.read({ cpuShares: localNode.registration?.resources.cpuShares ?? 0 });
  }

  collect(allocId: string): Promise<void> {
    return this.#parts.allocations.collect(allocId);
  }

  collectAll(): Promise<void> {
    return this.#parts.allocations.collectAll();
  }

  async *exportDisk(order: DiskExport): AsyncGenerator<Uint8Array> {
    // Until then, the allocations have not been restored and the servers may be those of another region.
    await this.#parts.session.registered;
    yield* this.#parts.allocations.handovers.upload(order);
  }

  deliverDisks({ signal }: { readonly signal: AbortSignal }): Promise<void> {
    return this.#parts.allocations.handovers.deliver(signal);
  }

  async restart(allocId: string, restart: TaskRestart): Promise<void> {
    await this.#parts.allocations.get(allocId).restart(restart);
  }

  async signal(allocId: string, signal: TaskSignal): Promise<void> {
    await this.#parts.allocations.get(allocId).signal(signal);
  }

  node(): OwnNode | undefined {
    const { localNode, session } = this.#parts;
    return localNode.registration && { ...localNode.registration, ...session.state };
  }

  fingerprintProblem(): FingerprintProblem | undefined {
    return this.#parts.localNode.problem;
  }

  pendingRegistration(): { readonly failure: string | undefined } | undefined {
    const { heldBack, lastContact, lastFailure } = this.#parts.session;
    return lastContact === undefined || heldBack !== undefined ? { failure: lastFailure } : undefined;
  }

  heartbeatProblem(): string | undefined {
    const { lastContact, lastFailure } = this.#parts.session;
    if (lastContact === undefined) return undefined;
    // A heartbeat is sent when it is due, so it is only a problem once the call has failed or timed out.
    return this.#parts.clock.monotonic() >= lastContact.atMs + lastContact.heartbeatTtlMs ? lastFailure : undefined;
  }

  stall(): { readonly code: string; readonly message: string } | undefined {
    return this.#parts.session.stall;
  }

  onDidContact(listener: () => void): () => void {
    return this.#parts.session.onDidContact(listener);
  }

  servers(): readonly string[] {
    return this.#parts.servers.all();
  }

  rememberedServers(): Promise<readonly string[]> {
    return this.#parts.session.rememberedServers();
  }

  async setServers(addresses: readonly string[]): Promise<void> {
    const { session, shutdown } = this.#parts;
    await session.setServers(addresses, { signal: shutdown.signal });
  }

  stats(): Readonly<Record<string, string>> {
    const contact = this.#parts.session.lastContact;
    const { retained } = this.#parts.region.record;
    return {
      ...(retained.length > 0 && { retained_allocations: retained.join(',') }),
      node_id: this.nodeId,
      known_servers: this.servers().join(','),
      num_allocations: `${this.allocations().length}`,
      // There is no duration before the first contact.
      last_heartbeat:
        contact === undefined ? 'never' : formatDurationMs(Math.round(this.#parts.clock.monotonic() - contact.atMs)),
      heartbeat_ttl: formatDurationMs(Math.round(contact?.heartbeatTtlMs ?? 0)),
    };
  }
}
