import { collectByKey } from '@steppe/runtime';
import { DriverWatch } from '../../drivers/driver-watch.js';
import type { TaskDriver } from '../../drivers/task-driver.js';
import type { HostMeter } from '../../host/host-meter.js';
import { HostMeterImpl } from '../../host/host-meter.js';
import type { NodeIdentity } from '../../identity/node-identity.js';
import { loadNodeIdentity } from '../../identity/node-identity.js';
import { DEFAULT_FINGERPRINT_TIMEOUT_MS } from '../../options.js';
import { RegionGuard } from '../../region/region-guard.js';
import { FileRegionStore, noRegionStore } from '../../region/region-record.js';
import { HostVolumeManager } from '../../volumes/host-volume-manager.js';
import { MkdirPlugin } from '../../volumes/mkdir-plugin.js';
import type { LocalNodeDeps } from '../local-node.js';
import { LocalNode } from '../local-node.js';
import type { NodeStorageDeps } from '../node-storage.js';
import { NodeStorage } from '../node-storage.js';
import { permittedNames } from '../permitted-names.js';
import type { Parts } from './client-parts.js';

/** @throws CLIENT_IDENTITY_INVALID */
export const createIdentity = (parts: Parts<'options' | 'random'>): NodeIdentity =>
  loadNodeIdentity(parts.options.stateFolder, parts);

export const createStorage = (parts: Parts<'options'> & NodeStorageDeps): NodeStorage =>
  new NodeStorage(parts.options, parts);

export function createRegionGuard({ storage, logger }: Parts<'storage' | 'logger'>): RegionGuard {
  const file = storage.statePath('region.json');
  return new RegionGuard({ store: file === undefined ? noRegionStore : new FileRegionStore(file, { logger }), logger });
}

/** @throws an `Error` if two of the allowed drivers have the same name */
export function selectDrivers({ options, drivers }: Parts<'options' | 'drivers'>): ReadonlyMap<string, TaskDriver> {
  const isAllowed = permittedNames('driver', options.lists ?? {});
  const allowed = drivers.filter(({ name }) => isAllowed(name));
  return collectByKey('TaskDriver', allowed, ({ name }) => name);
}

export function createDriverWatch(
  parts: Parts<'options' | 'identity' | 'enabledDrivers' | 'clock' | 'logger' | 'metrics'>,
): DriverWatch {
  const { fingerprintTimeoutMs: timeoutMs = DEFAULT_FINGERPRINT_TIMEOUT_MS } = parts.options;
  return new DriverWatch(parts.enabledDrivers.values(), { nodeId: parts.identity.id, timeoutMs }, parts);
}

export function createVolumeManager(
  parts: Parts<'volumeLink' | 'identity' | 'caller' | 'storage' | 'clock' | 'random' | 'logger'>,
): HostVolumeManager | undefined {
  const { volumeLink: link, storage } = parts;
  if (link === undefined) return undefined;
  const plugins = [new MkdirPlugin(storage.volumesRoot)];
  return new HostVolumeManager({ ...parts, link, plugins, file: storage.statePath('volumes.json') });
}

export const createLocalNode = (parts: Parts<'options'> & LocalNodeDeps): LocalNode =>
  new LocalNode(parts.options, parts);

export const createHostMeter = ({ storage, clock }: Parts<'storage' | 'clock'>): HostMeter =>
  new HostMeterImpl({ allocFolder: storage.allocRoot }, { clock });
