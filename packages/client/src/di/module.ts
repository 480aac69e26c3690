import { Clock, many, Metrics, namedLogger, optional, provide, Random, Startable, token } from '@steppe/runtime/di';
import { ContainerModule, type Bind } from 'inversify';
import { RunTimeLimit } from '../hooks/run-time-limit.js';
import { loadNodeIdentity } from '../identity/node-identity.js';
import { findNodeGaps } from '../isolation/node-gaps.js';
import { ClientRuntimeImpl } from '../runtime/client-runtime-impl.js';
import { NodeStorage } from '../runtime/node-storage.js';
import { createGroupNetworks, createHostMeter, createParts, type RuntimeParts } from '../runtime/parts/create-parts.js';
import { systemResolver } from '../servers/system-resolver.js';
import { UsageSampler } from '../usage/usage-sampler.js';
import { VolumeTransfers } from '../volumes/transfer/volume-transfers.js';
import { CsiLink, CsiService } from './csi.js';
import { bindDrivers } from './drivers.js';
import { bindFingerprinters } from './fingerprinters.js';
import { IngressLink } from './ingress-link.js';
import { IsolationProbe } from './isolation-probe.js';
import { ServerFinder } from './server-finder.js';
import { TaskNameServer } from './task-name-server.js';
import {
  AllocationHook,
  AllocLink,
  ClientRuntime,
  ClientRuntimeOptions,
  DefaultClientRuntime,
  DefaultExecDriver,
  DefaultGroupNetworks,
  DefaultHostMeter,
  ExecOptions,
  Fingerprinter,
  GroupNetworks,
  HostMeter,
  HostResolver,
  NodeIdentity,
  ServerLink,
  TaskCgroups,
  TaskDriver,
  VolumeLink,
} from './tokens.js';

const Parts = token<RuntimeParts>('@steppe/client/Parts');

const COMMON = { options: ClientRuntimeOptions, clock: Clock, random: Random, logger: namedLogger('client') } as const;

/**
 * Binds the client runtime, its parts, fingerprinters and drivers; the application binds `ClientRuntimeOptions`,
 * `FingerprintOptions`, `RawExecOptions`, `ServerLink` and `AllocLink`.
 */
export const clientModule = new ContainerModule(({ bind }) => {
  bindFingerprinters(bind);
  bindDrivers(bind);
  bindDefaults(bind);
  provide(bind(RunTimeLimit), { clock: Clock }, (deps) => new RunTimeLimit(deps));
  bind(AllocationHook).toService(RunTimeLimit);

  provide(
    bind(Parts),
    {
      ...COMMON,
      metrics: Metrics,
      identity: NodeIdentity,
      storage: NodeStorage,
      fingerprinters: many(Fingerprinter),
      drivers: many(TaskDriver),
      hooks: many(AllocationHook),
      finders: many(ServerFinder),
      link: ServerLink,
      allocLink: optional(AllocLink),
      volumeLink: optional(VolumeLink),
      csi: optional(CsiService),
      csiLink: optional(CsiLink),
      ingressLink: optional(IngressLink),
      hostMeter: HostMeter,
      groupNetworks: GroupNetworks,
      nameServer: optional(TaskNameServer),
      resolve: HostResolver,
    },
    ({ options, finders, ...deps }) =>
      createParts(options, { ...deps, finders: finders.filter((each) => each !== undefined) }),
  );
  provide(bind(DefaultClientRuntime), { parts: Parts }, ({ parts }) => new ClientRuntimeImpl(parts));
  bind(ClientRuntime).toService(DefaultClientRuntime);
  bind(Startable).toService(DefaultClientRuntime);
  // The probe resolves its services only when it is called, because a program may have removed the built-in driver.
  bind(IsolationProbe).toDynamicValue((context) => ({
    findGaps: async () =>
      findNodeGaps({
        parts: context.get(Parts),
        cgroups: context.get(TaskCgroups),
        exec: context.get(DefaultExecDriver),
        sandbox: context.get(ExecOptions, { optional: true }),
      }),
  }));
  provide(
    bind(UsageSampler),
    { parts: Parts, clock: Clock, logger: namedLogger('client') },
    ({ parts: { allocations, localNode }, ...deps }) =>
      new UsageSampler({
        ...deps,
        runners: () => allocations.runners(),
        resources: () => localNode.registration?.resources,
      }),
  );
  provide(
    bind(VolumeTransfers),
    { parts: Parts },
    ({ parts: { allocations, localNode, holds, storage } }) =>
      new VolumeTransfers({ volumes: localNode.hostVolumes, holds, storage, runners: () => allocations.runners() }),
  );
});

/** Binds the parts that a module can replace. The storage is among them only because the host meter needs it. */
function bindDefaults(bind: Bind): void {
  provide(bind(NodeIdentity), COMMON, ({ options, random }) => loadNodeIdentity(options.stateFolder, { random }));
  provide(
    bind(NodeStorage),
    { ...COMMON, identity: NodeIdentity },
    ({ options, ...deps }) => new NodeStorage(options, deps),
  );
  provide(bind(DefaultHostMeter), { storage: NodeStorage, clock: Clock }, createHostMeter);
  bind(HostMeter).toService(DefaultHostMeter);
  provide(bind(DefaultGroupNetworks), { logger: COMMON.logger }, createGroupNetworks);
  bind(GroupNetworks).toService(DefaultGroupNetworks);
  bind(HostResolver).toConstantValue(systemResolver);
}
