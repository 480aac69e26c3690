import type { DriverInfo, NodeRegistration } from '@steppe/domain';
import { DISK_PRESSURE_ATTRIBUTE } from '@steppe/domain/internal';
import { fitRegistration } from '@steppe/domain/schema/internal';
import { collectByKey, type Clock, type Logger, type Metrics } from '@steppe/runtime';
import type { DriverWatch } from '../drivers/driver-watch.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import { offeredBridge } from '../fingerprint/bridge-fingerprinter.js';
import { withFingerprint, type NodeFingerprint } from '../fingerprint/fingerprint-node.js';
import { FileFingerprintStore } from '../fingerprint/fingerprint-store.js';
import { FingerprintWatch } from '../fingerprint/fingerprint-watch.js';
import type { Fingerprinter } from '../fingerprint/fingerprinter.js';
import { nodeRegistration } from '../fingerprint/node-registration.js';
import { fingerprintProblem, missingSources, type FingerprintProblem } from '../fingerprint/readiness.js';
import type { DiskPressure } from '../gc/disk-pressure.js';
import type { NodeIdentity } from '../identity/node-identity.js';
import { DEFAULT_FINGERPRINT_TIMEOUT_MS, type ClientRuntimeOptions } from '../options.js';
import type { CsiService } from '../volumes/csi-service.js';
import type { HostVolumeManager } from '../volumes/host-volume-manager.js';
import { OfferedVolumes } from '../volumes/offered-volumes.js';
import type { VolumeHolds } from '../volumes/transfer/volume-holds.js';
import { DynamicMetadata } from './dynamic-metadata.js';
import { FingerprintLists } from './fingerprint-lists.js';
import type { NodeStorage } from './node-storage.js';
import { allowlist, warnAboutUnknownNames } from './permitted-names.js';

export interface LocalNodeDeps {
  readonly identity: NodeIdentity;
  readonly storage: Pick<NodeStorage, 'statePath'>;
  readonly fingerprinters: readonly Fingerprinter[];
  /** All drivers, including those that the configuration denies. */
  readonly drivers: readonly TaskDriver[];
  readonly enabledDrivers: ReadonlyMap<string, TaskDriver>;
  readonly driverWatch: DriverWatch;
  readonly volumes: HostVolumeManager | undefined;
  readonly holds: Pick<VolumeHolds, 'isHeld' | 'load'>;
  readonly csi?: Pick<CsiService, 'registration'> | undefined;
  readonly diskPressure: Pick<DiskPressure, 'start' | 'shortage'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Builds the node's registration from its configuration, fingerprints, drivers and volumes. */
export class LocalNode {
  readonly metadata: DynamicMetadata;
  readonly hostVolumes: OfferedVolumes;
  readonly #options: ClientRuntimeOptions;
  readonly #deps: LocalNodeDeps;
  readonly #lists: FingerprintLists;
  readonly #fingerprints: FingerprintWatch;
  #problem: FingerprintProblem | undefined;
  #registration: NodeRegistration | undefined;
  #omitted = 0;

  /** @throws an `Error` if two fingerprinters have the same name */
  constructor(options: ClientRuntimeOptions, deps: LocalNodeDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#lists = new FingerprintLists(options.lists ?? {});
    const fingerprinters = collectByKey('Fingerprinter', deps.fingerprinters, ({ name }) => name);
    const { fingerprintTimeoutMs: timeoutMs = DEFAULT_FINGERPRINT_TIMEOUT_MS, node } = options;
    this.metadata = new DynamicMetadata({ configured: node.meta, file: deps.storage.statePath('metadata.json') }, deps);
    this.hostVolumes = new OfferedVolumes(node.hostVolumes ?? {}, {
      ...deps,
      file: deps.storage.statePath('mount-points.json'),
    });
    const file = deps.storage.statePath('fingerprints.json');
    this.#fingerprints = new FingerprintWatch(
      this.#lists.select([...fingerprinters.values()]),
      { timeoutMs, reserved: node.reserved },
      { ...deps, store: file === undefined ? undefined : new FileFingerprintStore(file, deps) },
    );
  }

  /** As of the current registration. */
  get problem(): FingerprintProblem | undefined {
    return this.#problem;
  }

  /** Why the node must not get allocations; `undefined` if it may. */
  get whyNotReady(): string | undefined {
    return this.#problem?.blocksPlacements === true ? this.#problem.message : undefined;
  }

  /** `undefined` before the start. */
  get registration(): NodeRegistration | undefined {
    return this.#registration;
  }

  /** Fingerprints the host and the drivers, and restores the volumes. */
  async start({ signal }: { readonly signal: AbortSignal }): Promise<NodeRegistration> {
    const { diskPressure, driverWatch } = this.#deps;
    await Promise.all([this.#fingerprints.start(), driverWatch.start(), diskPressure.start(), this.metadata.load()]);
    signal.throwIfAborted();
    this.#warnAboutUnknownNames();
    this.#warnAboutDisabledResources();
    await this.hostVolumes.start();
    return this.refresh();
  }

  /**
   * Repeats failed fingerprints and follows changes, until the signal aborts. Reports a change since the start at once.
   * @param onChange - called when `refresh` is due
   */
  watchFingerprints(onChange: () => void, options: { readonly signal: AbortSignal }): Promise<void> {
    return this.#fingerprints.run(onChange, options);
  }

  /** Like `watchFingerprints`, for drivers. */
  watchDrivers(onChange: () => void, options: { readonly signal: AbortSignal }): Promise<void> {
    return this.#deps.driverWatch.run(onChange, options);
  }

  /** Measures again how much disk space the node offers. */
  fingerprintStorage(signal: AbortSignal): Promise<void> {
    return this.#fingerprints.rerun('storage', signal);
  }

  /** Rebuilds the registration from the latest fingerprints, drivers, volumes and metadata. */
  refresh(): NodeRegistration {
    const { driverWatch, identity, volumes } = this.#deps;
    const { drivers, attributes } = driverWatch.found;
    const found = this.#withBridge(this.#fingerprints.found, drivers);
    const permitted = this.#lists.withoutDenied({ ...found.attributes, ...attributes, ...volumes?.attributes });
    const { shortage } = this.#deps.diskPressure;
    const all = {
      ...found,
      drivers,
      attributes: { ...permitted, ...(shortage && { [DISK_PRESSURE_ATTRIBUTE]: shortage }) },
    };
    const { node } = this.#options;
    const hostVolumes = this.hostVolumes.offered;
    this.#registration = this.#fit({
      ...nodeRegistration(identity.id, { ...node, hostVolumes, meta: this.metadata.effective }, all),
      ...this.#deps.csi?.registration,
    });
    this.#updateProblem(found);
    return this.#registration;
  }

  #fit(whole: NodeRegistration): NodeRegistration {
    const { registration, omitted } = fitRegistration(whole, ['volumes', 'plugins', 'attributes']);
    const [first] = omitted;
    if (first !== undefined && omitted.length !== this.#omitted) {
      this.#deps.logger.error('the node does not offer what exceeds the limits of its registration', {
        count: omitted.length,
        among: [...new Set(omitted.map(({ owner }) => owner))].join(', '),
        example: first.key.slice(0, 100),
      });
    }
    this.#omitted = omitted.length;
    return registration;
  }

  #updateProblem({ resources }: NodeFingerprint): void {
    const { logger } = this.#deps;
    const before = this.whyNotReady;
    this.#problem = fingerprintProblem(resources, this.#options.node.reserved, this.#fingerprints.failures);
    const reason = this.whyNotReady;
    if (reason === before) return;
    if (reason === undefined) logger.info('node has resources to offer');
    else logger.warn('node gets no new allocations', { reason });
  }

  #warnAboutDisabledResources(): void {
    const { fingerprinters, logger } = this.#deps;
    const { found, failures } = this.#fingerprints;
    for (const source of missingSources(found.resources)) {
      const isSource = ({ name }: { readonly name: string }): boolean => name === source;
      if (!fingerprinters.some(isSource) || failures.some(isSource)) continue;
      logger.warn('no job fits on this node, because a fingerprinter of its resources is disabled', {
        fingerprinter: source,
        fix: 'check the client options "fingerprint.allowlist" and "fingerprint.denylist"',
      });
    }
  }

  #warnAboutUnknownNames(): void {
    const { fingerprinters, drivers, logger } = this.#deps;
    this.#lists.warnAboutUnknownNames(fingerprinters, logger);
    const names = allowlist('driver', this.#options.lists ?? {}) ?? [];
    warnAboutUnknownNames('driver.allowlist', { names, known: drivers.map(({ name }) => name) }, logger);
  }

  /** Advertises bridge networking if a healthy driver supports it, even if the agent itself does not. */
  #withBridge(found: NodeFingerprint, drivers: Readonly<Record<string, DriverInfo>>): NodeFingerprint {
    if (this.#lists.denies('bridge')) return found;
    const isOffered = found.resources.interfaces?.some(({ mode }) => mode === 'bridge') === true;
    const canCreate = [...this.#deps.enabledDrivers.values()].some(
      ({ name, groupNetworks }) => groupNetworks !== undefined && drivers[name]?.healthy === true,
    );
    return isOffered || !canCreate ? found : withFingerprint(found, offeredBridge(this.#options.bridge ?? {}));
  }
}
