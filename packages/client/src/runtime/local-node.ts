import type { DriverInfo, NodeRegistration } from '@steppe/domain';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { collectByKey } from '@steppe/runtime';
import type { DriverWatch } from '../drivers/driver-watch.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import { offeredBridge } from '../fingerprint/bridge-fingerprinter.js';
import type { NodeFingerprint } from '../fingerprint/fingerprint-node.js';
import { fingerprintNode, withFingerprint } from '../fingerprint/fingerprint-node.js';
import type { Fingerprint, Fingerprinter } from '../fingerprint/fingerprinter.js';
import { nodeRegistration } from '../fingerprint/node-registration.js';
import type { NodeIdentity } from '../identity/node-identity.js';
import type { ClientRuntimeOptions } from '../options.js';
import { DEFAULT_FINGERPRINT_TIMEOUT_MS } from '../options.js';
import type { HostVolumeManager } from '../volumes/host-volume-manager.js';
import { FingerprintLists } from './fingerprint-lists.js';
import { allowlist, warnAboutUnknownNames } from './permitted-names.js';

export interface LocalNodeDeps {
  readonly identity: NodeIdentity;
  readonly fingerprinters: readonly Fingerprinter[];
  /** All drivers, including those that the configuration denies. */
  readonly drivers: readonly TaskDriver[];
  readonly enabledDrivers: ReadonlyMap<string, TaskDriver>;
  readonly driverWatch: DriverWatch;
  readonly volumes: HostVolumeManager | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Builds the node's registration from its configuration, fingerprints, drivers and volumes. */
export class LocalNode {
  readonly #options: ClientRuntimeOptions;
  readonly #deps: LocalNodeDeps;
  readonly #lists: FingerprintLists;
  readonly #fingerprinters: readonly Fingerprinter[];
  #found: NodeFingerprint | undefined;
  #registration: NodeRegistration | undefined;

  /** @throws an `Error` if two fingerprinters have the same name */
  constructor(options: ClientRuntimeOptions, deps: LocalNodeDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#lists = new FingerprintLists(options.lists ?? {});
    const fingerprinters = collectByKey('Fingerprinter', deps.fingerprinters, ({ name }) => name);
    this.#fingerprinters = this.#lists.select([...fingerprinters.values()]);
  }

  /** `undefined` before the start. */
  get registration(): NodeRegistration | undefined {
    return this.#registration;
  }

  /** Fingerprints the host and the drivers, and restores the volumes. */
  async start({ signal }: { readonly signal: AbortSignal }): Promise<NodeRegistration> {
    const { fingerprintTimeoutMs: timeoutMs = DEFAULT_FINGERPRINT_TIMEOUT_MS } = this.#options;
    [this.#found] = await Promise.all([
      fingerprintNode(this.#fingerprinters, { timeoutMs }, this.#deps),
      this.#deps.driverWatch.start(),
    ]);
    signal.throwIfAborted();
    this.#warnAboutUnknownNames();
    this.#warnAboutNodeDriver();
    await this.#deps.volumes?.restore();
    return this.refresh();
  }

  /** Applies later fingerprints until the signal aborts. @param onChange - called when `refresh` is due */
  watchFingerprints(onChange: () => void, options: { readonly signal: AbortSignal }): Promise<unknown> {
    const onFingerprint = (fingerprint: Fingerprint): void => {
      this.#found = withFingerprint(this.#fingerprint, fingerprint);
      onChange();
    };
    return Promise.all(this.#fingerprinters.flatMap((each) => each.follow?.(onFingerprint, options) ?? []));
  }

  /** Like `watchFingerprints`, for drivers. Reports a change since the start at once. */
  watchDrivers(onChange: () => void, options: { readonly signal: AbortSignal }): Promise<void> {
    return this.#deps.driverWatch.run(onChange, options);
  }

  /** Rebuilds the registration from the latest fingerprints, drivers and volumes. */
  refresh(): NodeRegistration {
    const { driverWatch, identity, volumes } = this.#deps;
    const { drivers, attributes } = driverWatch.found;
    const found = this.#withBridge(this.#fingerprint, drivers);
    const permitted = this.#lists.withoutDenied({ ...found.attributes, ...attributes, ...volumes?.attributes });
    const all = { ...found, drivers, attributes: permitted };
    const { node } = this.#options;
    const hostVolumes = { ...volumes?.volumes, ...node.hostVolumes };
    this.#registration = nodeRegistration(identity.id, { ...node, hostVolumes }, all);
    return this.#registration;
  }

  get #fingerprint(): NodeFingerprint {
    if (this.#found === undefined) throw new Error('the node has not been fingerprinted');
    return this.#found;
  }

  #warnAboutUnknownNames(): void {
    const { fingerprinters, drivers, logger } = this.#deps;
    this.#lists.warnAboutUnknownNames(fingerprinters, logger);
    const names = allowlist('driver', this.#options.lists ?? {}) ?? [];
    warnAboutUnknownNames('driver.allowlist', { names, known: drivers.map(({ name }) => name) }, logger);
  }

  /** Unlike `raw_exec`, this driver is on by default. */
  #warnAboutNodeDriver(): void {
    const { devMode = false, lists = {} } = this.#options;
    const isChosen = allowlist('driver', lists)?.has('node') === true;
    if (devMode || isChosen || !this.#deps.enabledDrivers.has('node') || process.getuid?.() !== 0) return;
    this.#deps.logger.warn('the driver "node" runs the code of every job as root', {
      fix: 'add it to the client option "driver.denylist", or to "driver.allowlist" if all jobs are trusted',
    });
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
