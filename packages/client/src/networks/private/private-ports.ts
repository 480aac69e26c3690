import type { AllocatedPort, AssignedAllocation } from '@steppe/domain';
import { allPortsOf, isIngress, privateLabels, staticPortsOf } from '@steppe/domain/internal';
import { Deferred, type Clock, type Logger } from '@steppe/runtime';
import { abortable, replaceFile, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { groupOf } from '../../alloc/task-starts.js';
import type { DriverNetwork } from '../../drivers/alloc-context.js';
import type { Listener } from '../../ports/tcp-listeners.js';
import { AddressWatch, type AddressWatchDeps } from './address-watch.js';
import { claimPorts, closedPorts, type PublicPort } from './port-claims.js';
import type { PortFilter } from './port-filter.js';
import { readPrivateRecord, type Claim, type PrivateRecord } from './private-record.js';

type Assigned = Pick<AssignedAllocation, 'allocation' | 'job'>;

interface PrivatePortsDeps extends Pick<AddressWatchDeps, 'read' | 'servers'> {
  readonly filter: Pick<PortFilter, 'apply' | 'remove' | 'stop' | 'sshPorts'>;
  /** The file that stores the claims, or `undefined` if no later agent will take over the tasks. */
  readonly file: string | undefined;
  /** The allocations that have not ended. */
  readonly live: () => readonly Assigned[];
  readonly readSockets: () => Promise<readonly Pick<Listener, 'host' | 'port'>[]>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const portsOf = ({ allocation: { allocatedResources } }: Assigned): readonly AllocatedPort[] =>
  allocatedResources === undefined ? [] : allPortsOf(allocatedResources);

/** The ports of an allocation that must be closed. @param isServed - whether the ingress serves its namespace */
export function privatePortsOf(assigned: Assigned, isServed: boolean): readonly AllocatedPort[] {
  const group = groupOf(assigned);
  const labels = group === undefined ? [] : privateLabels(assigned.job, group, isServed);
  return labels.length === 0 ? [] : portsOf(assigned).filter(({ label }) => labels.includes(label));
}

/**
 * The ports that are private while the ingress serves the namespace. Only dynamic ports count, because nobody else uses
 * them, so they can be closed without a check while their tasks run.
 */
function routedOf(assigned: Assigned): NonNullable<Claim['routed']> {
  const group = groupOf(assigned);
  const fixed = group === undefined ? [] : staticPortsOf(group);
  const ports = privatePortsOf(assigned, true).flatMap(({ value }) => (fixed.includes(value) ? [] : value));
  return { namespace: assigned.allocation.namespace, ports };
}

const isOfIngress = ({ allocation }: Assigned): boolean => isIngress(allocation.namespace, allocation.jobId);

/**
 * Admits only the region's machines to the private ports of this node's allocations. A node without private ports has
 * no firewall table, and does not follow the addresses. While the addresses are unknown, the ports stay open, because
 * the ingress must reach them.
 */
export class PrivatePorts {
  readonly #deps: PrivatePortsDeps;
  readonly #watch: AddressWatch;
  readonly #queue = new SerialQueue();
  #claims = new Map<string, Claim>();
  #addresses: readonly string[] | undefined;
  #served: readonly string[] = [];
  /** Resolves when a server has answered, or the addresses have been loaded; `undefined` while none are followed. */
  #answered: Deferred<void> | undefined;
  #stored = '';
  /** The content of the table as JSON. It is empty if there is no table, and `undefined` if the content is unknown. */
  #applied: string | undefined;
  #isStopped = false;

  constructor(deps: PrivatePortsDeps) {
    this.#deps = deps;
    this.#watch = new AddressWatch({ ...deps, onChange: (addresses, served) => this.#admit(addresses, served) });
  }

  /** Reads the stored claims. Call it before the allocations are restored. */
  async load(): Promise<void> {
    const { file } = this.#deps;
    if (file === undefined) return;
    const { claims, addresses, served } = await readPrivateRecord(file);
    this.#claims = new Map(Object.entries(claims));
    [this.#addresses, this.#served] = [addresses, served];
    if (this.#claims.size > 0) this.#follow().resolve();
  }

  /** Releases the claims of allocations that have ended meanwhile. Call it after the allocations are restored. */
  prune(): void {
    const live = new Set(this.#deps.live().map(({ allocation }) => allocation.id));
    for (const id of this.#claims.keys()) if (!live.has(id)) void this.release(id);
    if (this.#claims.size > 0) void this.#trySync();
  }

  /**
   * Resolves when the rules are in force. Rejects if a port belongs to somebody else, or nft fails.
   * @param options - with `isRestored`, the tasks may already be running, so the call does not wait for the servers
   */
  async claim(
    assigned: Assigned,
    options: { readonly isRestored: boolean; readonly signal: AbortSignal },
  ): Promise<void> {
    const { isRestored, signal } = options;
    const { id } = assigned.allocation;
    const known = this.#claims.get(id);
    const claim = known?.ports.length ? known : { ...known, ...(await this.#newClaim(assigned, isRestored)) };
    this.#claims.set(id, { ...claim, routed: routedOf(assigned) });
    const answered = this.#follow();
    if (!isRestored) await abortable(answered.promise, signal).catch(() => undefined);
    await this.#sync();
  }

  /** Applies a new version of the job, whose tags may differ. Never rejects. */
  async update(assigned: Assigned): Promise<void> {
    const [{ id }, routed] = [assigned.allocation, routedOf(assigned)];
    if (!this.#claims.has(id) && routed.ports.length === 0) return;
    this.#claims.set(id, { ports: [], except: [], ...this.#claims.get(id), routed });
    this.#follow();
    await this.#trySync();
  }

  /**
   * Also closes the ports at the addresses of a task's own network.
   * @param mapped - the ports inside the task by label, if its driver has chosen them
   */
  async cover(
    assigned: Assigned,
    task: string,
    addresses: readonly string[],
    mapped: DriverNetwork['ports'],
  ): Promise<void> {
    const claim = this.#claims.get(assigned.allocation.id);
    if (claim === undefined) return;
    const endpoints = portsOf(assigned).flatMap(({ label, value, to }) =>
      addresses.map((address) => ({ address, port: mapped[label] ?? (to > 0 ? to : value), of: value })),
    );
    this.#claims.set(assigned.allocation.id, { ...claim, inner: { ...claim.inner, [task]: endpoints } });
    await this.#sync();
  }

  /** Reopens the ports of an allocation. Never rejects. */
  async release(allocId: string): Promise<void> {
    if (!this.#claims.delete(allocId)) return;
    if (this.#claims.size === 0) {
      void this.#watch.stop();
      this.#answered = this.#addresses = undefined;
    }
    await this.#trySync();
  }

  /** Call this for each change of an allocation, which may use the number of a private port on another address. */
  changed(assigned: Assigned): void {
    const isShared = ({ value }: AllocatedPort): boolean =>
      [...this.#claims].some(([id, claim]) => id !== assigned.allocation.id && this.#closedBy(claim).includes(value));
    if (this.#claims.size > 0 && portsOf(assigned).some(isShared)) void this.#trySync();
  }

  /** Called when the node has switched to another server. */
  switchServer(): void {
    this.#watch.restart();
  }

  /** Leaves the rules in force for the tasks that keep running. */
  async stop(): Promise<void> {
    await this.#queue.waitUntilDrained();
    this.#isStopped = true;
    await this.#watch.stop();
    await this.#queue.run(() => this.#deps.filter.stop());
  }

  async #newClaim(assigned: Assigned, isRestored: boolean): Promise<Claim> {
    const { filter, readSockets } = this.#deps;
    const ports = privatePortsOf(assigned, false);
    // The sockets of a restored allocation may be its own. The ingress stops the tasks that have taken its ports.
    if (isRestored || ports.length === 0 || isOfIngress(assigned))
      return { ports: ports.map(({ value }) => value), except: [] };
    const [all, sshPorts] = await Promise.all([readSockets(), filter.sshPorts()]);
    // A port that is already private can be shared, as with `ignore_collision`.
    const sockets = all.filter(
      ({ host, port }) =>
        ![...this.#claims.values()].some(
          (claim) => claim.ports.includes(port) && !claim.except.some(({ address }) => address === host),
        ),
    );
    return claimPorts(ports, { sockets, sshPorts, publicPorts: this.#publicPorts() });
  }

  #closedBy({ ports, routed }: Claim): number[] {
    return routed !== undefined && this.#served.includes(routed.namespace) ? [...ports, ...routed.ports] : ports;
  }

  #heldBy(assigned: Assigned): readonly AllocatedPort[] {
    return privatePortsOf(assigned, this.#served.includes(assigned.allocation.namespace));
  }

  #publicPorts(): readonly PublicPort[] {
    return this.#deps.live().flatMap((assigned) => {
      const labels = new Set(this.#heldBy(assigned).map(({ label }) => label));
      const ports = portsOf(assigned).filter(({ label }) => !labels.has(label));
      return ports.map((port) => ({ ...port, isOfIngress: isOfIngress(assigned) }));
    });
  }

  #follow(): Deferred<void> {
    if (this.#answered === undefined && !this.#isStopped) this.#watch.start();
    return (this.#answered ??= new Deferred<void>());
  }

  async #admit(addresses: ReadonlySet<string>, served: readonly string[] = this.#served): Promise<void> {
    const answered = this.#answered;
    [this.#addresses, this.#served] = [[...addresses], served];
    await this.#trySync();
    answered?.resolve();
  }

  /** Only logs a failure, because the filter retries by itself. */
  #trySync(): Promise<void> {
    return this.#sync().catch((error: unknown) =>
      this.#deps.logger.warn('failed to update the rules for private ports', { error: errorMessage(error) }),
    );
  }

  /** Makes the file and the kernel agree with the claims. The order keeps every claim of the table in the file. */
  #sync(): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#isStopped) return;
      const hasClaims = this.#claims.size > 0;
      if (hasClaims) await this.#store();
      await this.#apply();
      if (!hasClaims) await this.#store();
    });
  }

  async #apply(): Promise<void> {
    const { filter, live } = this.#deps;
    const admitted = this.#addresses;
    const claims = [...this.#claims.values()].map((claim) => ({ ...claim, ports: this.#closedBy(claim) }));
    const ports = closedPorts(
      claims,
      live().flatMap((each) => this.#heldBy(each)),
      this.#publicPorts(),
    );
    const wanted = admitted === undefined || ports.tcp.length === 0 ? undefined : { ...ports, admitted };
    const text = wanted === undefined ? '' : JSON.stringify(wanted);
    if (text === this.#applied) return;
    this.#applied = undefined;
    await (wanted === undefined ? filter.remove() : filter.apply(wanted));
    this.#applied = text;
  }

  async #store(): Promise<void> {
    const { file, logger } = this.#deps;
    const addresses = this.#addresses && [...this.#addresses];
    const text = JSON.stringify({
      claims: Object.fromEntries(this.#claims),
      addresses,
      served: [...this.#served],
    } satisfies PrivateRecord);
    if (file === undefined || text === this.#stored) return;
    try {
      await replaceFile(file, text, { mode: 0o600 });
      this.#stored = text;
    } catch (error) {
      logger.warn('failed to record the private ports', { error: errorMessage(error) });
    }
  }
}
