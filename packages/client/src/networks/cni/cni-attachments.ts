import type { AllocatedPort } from '@steppe/domain';
import { sleep, type ProcessId } from '@steppe/runtime';
import { backoffMs, isSameProcess, killGroup, retry, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { GROUP_INTERFACE } from '../../interpolation/port-variables.js';
import { callPlugin, hasCheck } from './call-plugin.js';
import { pluginDirs, readCniConfigs, type CniConfig, type CniPlugin } from './cni-config.js';
import type { CniAddresses, CniNetworks, CniNetworksDeps, CniOptions, CniRequest } from './cni-port.js';
import { CniRecords, type CniRecord } from './cni-records.js';
import { addressesOf } from './cni-result.js';
import { PinnedNamespace, readNamespaceId } from './pinned-namespace.js';

/** A predecessor may still be releasing the address, or a plugin's daemon may still be starting. */
const ADD_RETRIES = { maxAttempts: 3, backoff: { baseMs: 1_000, maxMs: 2_000 } };
const DEL_BACKOFF = { baseMs: 5_000, maxMs: 3_600_000 };
/** About a day. Some calls can never succeed, such as those with an argument that the plugin cannot parse. */
const MAX_DEL_FAILURES = 34;

/** Calls the plugins of CNI networks. Each is recorded before it can act, and until its `DEL` has succeeded. */
export class CniAttachments implements CniNetworks {
  readonly #options: CniOptions | undefined;
  readonly #deps: CniNetworksDeps;
  readonly #records: CniRecords;
  /** The calls for one allocation must not overlap, and must not hold up those for others. */
  readonly #queues = new Map<string, SerialQueue>();
  /** Allocations whose attachment this process has made or checked. */
  readonly #checked = new Set<string>();
  readonly #awaitingRetry = new Set<string>();

  constructor(options: CniOptions | undefined, deps: CniNetworksDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#records = new CniRecords(deps.records, deps.logger);
  }

  attach(request: CniRequest): Promise<CniAddresses> {
    const { allocId } = request;
    return this.#enqueue(allocId, async () => {
      try {
        const known = await this.#findIntact(request);
        if (known !== undefined && !this.#checked.has(allocId)) void this.#enqueue(allocId, () => this.#check(allocId));
        const { result } = known ?? (await this.#replace(request));
        this.#checked.add(allocId);
        return addressesOf(result);
      } catch (cause) {
        throw new Error(`failed to configure network: ${errorMessage(cause)}`, { cause });
      }
    });
  }

  detach(allocId: string): Promise<void> {
    return this.#detachIf(allocId, () => true);
  }

  async detachOthers(isKnown: (allocId: string) => boolean): Promise<void> {
    const ids = await this.#records.listIds();
    // Nobody waits for those of known allocations, which may be queued behind a slow plugin.
    for (const id of ids.filter(isKnown)) void this.#detachIf(id, isUnfinished);
    await Promise.all(ids.filter((id) => !isKnown(id)).map((id) => this.#detachIf(id, () => !isKnown(id))));
  }

  /** Makes one attempt to release every attachment. @returns what was kept */
  async releaseAll(): Promise<readonly string[]> {
    const kept: string[] = [];
    for (const id of await this.#records.listIds()) {
      await this.#release(id).catch((error: unknown) => {
        kept.push(`the CNI attachment of allocation ${id}: ${errorMessage(error)}`);
      });
    }
    return kept;
  }

  async #enqueue<T>(allocId: string, work: () => Promise<T>): Promise<T> {
    const queue = this.#queues.get(allocId) ?? new SerialQueue();
    this.#queues.set(allocId, queue);
    try {
      return await queue.run(work);
    } finally {
      if (!queue.isBusy && this.#queues.get(allocId) === queue) this.#queues.delete(allocId);
    }
  }

  async #findIntact({ allocId, namespace }: CniRequest): Promise<CniRecord | undefined> {
    const record = await this.#records.read(allocId);
    if (record?.state !== 'attached' || !(await this.#isAt(namespace, record))) return undefined;
    const pinned = new PinnedNamespace(allocId);
    if (!(await this.#isAt(pinned.path, record))) await pinned.pin(namespace);
    const { interfaceName } = addressesOf(record.result);
    return !interfaceName || (await pinned.hasInterface(interfaceName)) ? record : undefined;
  }

  async #isAt(path: string, { namespaceId }: CniRecord): Promise<boolean> {
    return (await readNamespaceId(path, this.#deps.clock)) === namespaceId;
  }

  async #replace(request: CniRequest): Promise<CniRecord> {
    const { allocId, signal } = request;
    const config = await this.#readConfig(request.name);
    // It says more than the failure of the `DEL` after it.
    let addError: unknown;
    return retry({ ...ADD_RETRIES, clock: this.#deps.clock, signal }, async () => {
      await this.#release(allocId).catch((error: unknown) => {
        throw addError ?? error;
      });
      try {
        return await this.#add(request, config);
      } catch (error) {
        addError = error;
        if (!signal.aborted) await this.#release(allocId).catch(() => undefined);
        throw error;
      }
    });
  }

  async #readConfig(name: string): Promise<CniConfig> {
    const config = this.#options && (await readCniConfigs(this.#options)).networks.get(name);
    if (config === undefined) throw new Error(`this node has no usable CNI network ${goQuote(name)}`);
    return config;
  }

  async #add({ allocId, namespace, args, ports, signal }: CniRequest, config: CniConfig): Promise<CniRecord> {
    const { clock } = this.#deps;
    const namespaceId = await readNamespaceId(namespace, clock);
    // The pid of a pause container means another process, or none, if the engine runs elsewhere.
    if (namespaceId === undefined || namespaceId === (await readNamespaceId('/proc/self/ns/net', clock))) {
      throw new Error(`${namespace} is not the network namespace of a group`);
    }
    let record: CniRecord = {
      format: 1,
      allocId,
      state: 'adding',
      config: { ...config, plugins: config.plugins.slice(0, 1) },
      path: this.#searchPath(),
      args,
      portMappings: ports.flatMap(mappingsOf),
      namespaceId,
      failures: 0,
    };
    const pinned = new PinnedNamespace(allocId);
    await this.#records.save(record);
    await pinned.pin(namespace);
    const onStart = (process: ProcessId): Promise<void> => this.#records.save({ ...record, process });
    for (const [index, plugin] of config.plugins.entries()) {
      record = withPlugins(record, config.plugins.slice(0, index + 1));
      const result = await callPlugin('ADD', { plugin, record, namespace: pinned.path, onStart, signal, clock });
      record = { ...record, result };
      // Neighbours may have cached the MAC address of a predecessor with this IP address. That only expires after a while.
      if (plugin.type === 'bridge') await pinned.announce(GROUP_INTERFACE).catch(() => undefined);
    }
    record = { ...record, state: 'attached' };
    await this.#records.save(record);
    return record;
  }

  /** @param recorded - the directories of an attachment, which `cni_path` may no longer name */
  #searchPath(recorded = ''): string {
    return [...new Set(pluginDirs(`${this.#options?.path ?? ''}:${recorded}`))].join(':');
  }

  /** Only logs: plugins also report harmless changes, and a new attachment would interrupt the tasks. */
  async #check(allocId: string): Promise<void> {
    const { clock, logger, signal } = this.#deps;
    try {
      const record = await this.#records.read(allocId);
      if (record?.state !== 'attached') return;
      const { cniVersion, disableCheck, plugins } = record.config;
      if (!hasCheck(cniVersion) || String(disableCheck) === 'true') return;
      const namespace = new PinnedNamespace(allocId).path;
      // Version 1.1 of portmap misses the IPv6 rules of every group that has only IPv4.
      const reliable = plugins.filter(({ type }) => type !== 'portmap');
      for (const plugin of reliable) await callPlugin('CHECK', { plugin, record, namespace, signal, clock });
    } catch (error) {
      if (signal.aborted) return;
      logger.warn('a CNI plugin reports a problem with the network of a group', {
        alloc_id: allocId,
        error: errorMessage(error),
        remedy: 'if the group cannot be reached, replace it with `steppe alloc stop`',
      });
    }
  }

  #detachIf(allocId: string, isDue: (record: CniRecord) => boolean): Promise<void> {
    return this.#enqueue(allocId, async () => {
      let failures = 1;
      try {
        const record = await this.#records.read(allocId);
        if (record === undefined || !isDue(record)) return;
        failures += record.failures;
        await this.#release(allocId);
      } catch (error) {
        const fields = { alloc_id: allocId, error: errorMessage(error) };
        if (failures < MAX_DEL_FAILURES) {
          this.#deps.logger.warn('failed to release a CNI attachment; retrying', fields);
          void this.#retryLater(allocId, failures);
          return;
        }
        this.#deps.logger.error('gave up releasing a CNI attachment; its address may stay leased', fields);
        await this.#records.remove(allocId).catch(() => undefined);
      }
    });
  }

  async #retryLater(allocId: string, failures: number): Promise<void> {
    const { clock, signal } = this.#deps;
    if (this.#awaitingRetry.has(allocId)) return;
    this.#awaitingRetry.add(allocId);
    await sleep(clock, backoffMs(DEL_BACKOFF, failures), { signal }).catch(() => undefined);
    this.#awaitingRetry.delete(allocId);
    if (!signal.aborted) await this.#detachIf(allocId, isUnfinished);
  }

  /** Goes on past plugins that fail, which stay in the record. */
  async #release(allocId: string): Promise<void> {
    this.#checked.delete(allocId);
    const stored = await this.#records.read(allocId);
    if (stored === undefined) return;
    // A plugin that has outlived the agent could otherwise take an address after the `DEL`.
    if (stored.process !== undefined && isSameProcess(stored.process)) killGroup(stored.process.pid);
    const record: CniRecord = { ...stored, state: 'releasing', path: this.#searchPath(stored.path) };
    const pinned = new PinnedNamespace(allocId);
    const namespace = (await this.#isAt(pinned.path, record)) ? pinned.path : '';
    // A full disk must not keep an address leased.
    const save = (changed: CniRecord): Promise<void> => this.#records.save(changed).catch(() => undefined);
    const onStart = (process: ProcessId): Promise<void> => save({ ...record, process });
    const failed = new Map<CniPlugin, string>();
    for (const plugin of record.config.plugins.toReversed()) {
      await callPlugin('DEL', { plugin, record, namespace, onStart, clock: this.#deps.clock }).catch((error: unknown) =>
        failed.set(plugin, errorMessage(error)),
      );
    }
    const owed = [...failed.keys()].toReversed();
    if (owed.length > 0) await save({ ...withPlugins(record, owed), failures: record.failures + 1 });
    // Also after a failure, or the interface would keep answering for an address that a replacement may have.
    await pinned.unpin();
    if (owed.length > 0) throw new Error([...failed.values()].join('; '));
    await this.#records.remove(allocId);
  }
}

const isUnfinished = ({ state }: CniRecord): boolean => state !== 'attached';

const withPlugins = (record: CniRecord, plugins: CniPlugin[]): CniRecord => ({
  ...record,
  config: { ...record.config, plugins },
});

const mappingsOf = ({ value, to, hostIp }: AllocatedPort): CniRecord['portMappings'] =>
  ['tcp', 'udp'].map((protocol) => ({ hostPort: value, containerPort: to > 0 ? to : value, protocol, hostIP: hostIp }));
