import { Clock, many, optional, provide } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { DriverWatch } from '../drivers/driver-watch.js';
import { RegionGuard } from '../region/region-guard.js';
import { LocalNode } from '../runtime/local-node.js';
import { NodeStorage } from '../runtime/node-storage.js';
import {
  createHostMeter,
  createIdentity,
  createLocalNode,
  createRegionGuard,
  createStorage,
  createVolumeManager,
} from '../runtime/parts/node-parts.js';
import { ServerCaller } from '../servers/server-caller.js';
import { COMMON, EnabledDrivers, HostVolumes } from './internal-tokens.js';
import { DefaultHostMeter, Fingerprinter, HostMeter, NodeIdentity, TaskDriver, VolumeLink } from './tokens.js';

/** Binds the node's identity, storage, volumes and registration. */
export function bindNode(bind: Bind): void {
  provide(bind(NodeIdentity), COMMON, createIdentity);
  provide(bind(NodeStorage), { ...COMMON, identity: NodeIdentity }, createStorage);
  provide(bind(RegionGuard), { ...COMMON, storage: NodeStorage }, createRegionGuard);
  provide(
    bind(HostVolumes),
    { ...COMMON, volumeLink: optional(VolumeLink), identity: NodeIdentity, caller: ServerCaller, storage: NodeStorage },
    createVolumeManager,
  );
  provide(
    bind(LocalNode),
    {
      ...COMMON,
      identity: NodeIdentity,
      storage: NodeStorage,
      fingerprinters: many(Fingerprinter),
      drivers: many(TaskDriver),
      enabledDrivers: EnabledDrivers,
      driverWatch: DriverWatch,
      volumes: HostVolumes,
    },
    createLocalNode,
  );
  provide(bind(DefaultHostMeter), { storage: NodeStorage, clock: Clock }, createHostMeter);
  bind(HostMeter).toService(DefaultHostMeter);
}
