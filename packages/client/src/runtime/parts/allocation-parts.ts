import type { NodeRegistration } from '@steppe/domain';
import { collectByKey, type Clock, type Logger, type Metrics, type Random } from '@steppe/runtime';
import type { NodeNetworks } from '../../alloc/alloc-network.js';
import type { AllocRunner } from '../../alloc/alloc-runner.js';
import { Allocations, type AllocationsDeps } from '../../alloc/allocations.js';
import { currentBoot } from '../../alloc/boot.js';
import { FileAllocStore, noAllocStore } from '../../alloc/file-alloc-store.js';
import { parentCgroup } from '../../cgroups/task-cgroups.js';
import { deniedDriver } from '../../drivers/denied-driver.js';
import type { GroupNetworks } from '../../drivers/group-networks.js';
import type { TaskDriver } from '../../drivers/task-driver.js';
import type { AllocationHook } from '../../hooks/allocation-hook.js';
import { DeniedUsers } from '../../hooks/denied-users.js';
import { runProgram } from '../../host/run-program.js';
import { listNames, readText } from '../../host/text-reader.js';
import type { NodeIdentity } from '../../identity/node-identity.js';
import { IngressPorts } from '../../ingress/ingress-ports.js';
import { PORT_RECORD } from '../../ingress/port-record.js';
import { visibleHostEnvironment } from '../../interpolation/host-environment.js';
import { formerlyInherited } from '../../migrations/inherited-variables.js';
import { bridgesOf } from '../../networks/bridge-options.js';
import { CNI_RECORDS } from '../../networks/cni/cni-port.js';
import { lazyCniNetworks } from '../../networks/cni/lazy-cni-networks.js';
import { EngineForwarding } from '../../networks/engine-forwarding.js';
import { readOpenSockets } from '../../networks/listening-ports.js';
import { NetworkWatch } from '../../networks/network-watch.js';
import { PortFilter } from '../../networks/private/port-filter.js';
import { PrivatePorts } from '../../networks/private/private-ports.js';
import { PRIVATE_RECORD, privateTableOf } from '../../networks/private/private-record.js';
import { ResolverWatch } from '../../networks/resolver-watch.js';
import type { ClientRuntimeOptions } from '../../options.js';
import { decodeAddress } from '../../ports/tcp-listeners.js';
import type { RegionGuard } from '../../region/region-guard.js';
import type { AllocLink } from '../../servers/alloc-link.js';
import { diskServers } from '../../servers/disk-link.js';
import type { IngressLink } from '../../servers/ingress-link.js';
import type { ServerCaller } from '../../servers/server-caller.js';
import type { ServerList } from '../../servers/server-list.js';
import { slotServers } from '../../servers/slot-link.js';
import { TaskProcessesImpl } from '../../task/task-processes.js';
import type { LocalNode } from '../local-node.js';
import type { NodeStorage } from '../node-storage.js';
import { denylist, listOption } from '../permitted-names.js';

const DEFAULT_MAX_KILL_TIMEOUT_MS = 30_000;
const DEFAULT_MAX_ALLOCS = 50;
const DEFAULT_UNREACHABLE_TIMEOUT_MS = 60_000;

interface AllocationParts extends Pick<NodeNetworks, 'nameServer'>, Pick<AllocationsDeps, 'csi'> {
  readonly options: ClientRuntimeOptions;
  readonly allocLink: AllocLink | undefined;
  readonly ingressLink?: IngressLink | undefined;
  readonly identity: NodeIdentity;
  readonly servers: ServerList;
  readonly caller: ServerCaller;
  readonly region: RegionGuard;
  readonly shutdown: AbortController;
  readonly localNode: LocalNode;
  readonly storage: NodeStorage;
  readonly drivers: readonly TaskDriver[];
  readonly enabledDrivers: ReadonlyMap<string, TaskDriver>;
  readonly hooks: readonly AllocationHook[];
  readonly groupNetworks: GroupNetworks;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

function nodeNetworks(parts: AllocationParts): NodeNetworks {
  const { groupNetworks: own, nameServer, options, clock } = parts;
  const { bridge = {}, node } = options;
  const logger = parts.logger.named('network');
  const engineForwarding =
    process.platform === 'linux' && process.getuid?.() === 0
      ? new EngineForwarding(bridgesOf(bridge).ofEngine.name, { run: runProgram, logger })
      : undefined;
  const reconcile = async (): Promise<void> => {
    await own.reconcile?.();
    await engineForwarding?.reconcile();
  };
  const watch = new NetworkWatch({ reconcile, clock, logger });
  const resolverWatch = new ResolverWatch({ clock, logger });
  const hasHostNetworks = Object.keys(node.hostNetworks ?? {}).length > 0;
  const records = parts.storage.statePath(CNI_RECORDS);
  const cni = lazyCniNetworks(options.cni, { records, signal: parts.shutdown.signal, clock, logger });
  return { own, engineForwarding, cni, watch, resolverWatch, list: listNames, nameServer, bridge, hasHostNetworks };
}

/** @throws an `Error` if two hooks have the same name */
export function createAllocations(parts: AllocationParts): Allocations {
  const { options, localNode, storage, region, clock, random, logger } = parts;
  const { maxKillTimeoutMs = DEFAULT_MAX_KILL_TIMEOUT_MS, maxAllocs = DEFAULT_MAX_ALLOCS } = options;
  const { environment = {}, lists = {}, prefetchImages = true } = options;
  const [denied, allowed] = [denylist('env', lists), listOption(lists, 'env.allowlist')];
  const records = storage.statePath('allocs');
  const ingressPorts = new IngressPorts({
    nodeId: parts.identity.id,
    file: storage.statePath(PORT_RECORD),
    runners: () => allocations.runners(),
    clock,
    logger: logger.named('network'),
  });
  const allocations: Allocations = new Allocations(
    { maxKillTimeoutMs, maxAllocs, prefetchImages },
    {
      ...allocRpcs(parts),
      restartSlots: restartSlots(parts),
      csi: parts.csi,
      ingressPorts,
      privatePorts: createPrivatePorts(parts, () => allocations.runners()),
      drivers: new Map(
        parts.drivers.map((each) => [each.name, parts.enabledDrivers.get(each.name) ?? deniedDriver(each)]),
      ),
      findProcesses: (trace) => new TaskProcessesImpl(trace),
      forgottenDrivers: listOption(lists, 'driver.forget_tasks'),
      hooks: [...collectByKey('AllocationHook', parts.hooks, ({ name }) => name).values()],
      directories: storage.directories,
      store: records === undefined ? noAllocStore : new FileAllocStore(records, parts),
      networks: nodeNetworks(parts),
      // Allocations are restored and started only after the node has been fingerprinted.
      node: () => localNode.registration as NodeRegistration,
      host: visibleHostEnvironment(environment, denied, allowed),
      formerHost: visibleHostEnvironment(environment, denied, allowed ?? formerlyInherited(environment, denied)),
      deniedUsers: new DeniedUsers({
        users: denylist('user', lists),
        drivers: listOption(lists, 'user.checked_drivers'),
      }),
      findVolumeProblem: (path) => localNode.hostVolumes.findProblem(path),
      parentCgroup: parentCgroup(options.cgroupParent),
      read: readText,
      boot: currentBoot(clock),
      region,
      clock,
      random,
      logger,
    },
  );
  return allocations;
}

function createPrivatePorts(parts: AllocationParts, runners: () => readonly AllocRunner[]): PrivatePorts | undefined {
  const { allocLink, identity, servers, region, storage, clock } = parts;
  if (allocLink === undefined) return undefined;
  const read = allocLink.addresses;
  const logger = parts.logger.named('network');
  const privatePorts = new PrivatePorts({
    filter: new PortFilter({ table: privateTableOf(identity.id), refusal: 'drop' }, { clock, logger }),
    file: storage.statePath(PRIVATE_RECORD),
    live: () => runners().flatMap(({ isTerminal, assigned }) => (isTerminal ? [] : assigned)),
    readSockets: async () =>
      (await readOpenSockets(runProgram)).map(({ address, port }) => ({ host: decodeAddress(address), port })),
    servers: () => servers.all(),
    read: async (server, version, signal) => {
      const changes = await read(server, identity, version, { signal });
      // Servers that have lost the state of the region do not know all of its machines.
      if (region.mismatch !== undefined) throw new Error(region.mismatch);
      return changes;
    },
    clock,
    logger,
  });
  servers.onDidSwitch(() => privatePorts.switchServer());
  return privatePorts;
}

function restartSlots(parts: AllocationParts): AllocationsDeps['restartSlots'] {
  const { enabled = true, unreachableTimeoutMs = DEFAULT_UNREACHABLE_TIMEOUT_MS } = parts.options.rollingRestart ?? {};
  const link = enabled ? parts.allocLink?.restartSlots : undefined;
  return link && { servers: slotServers(link, parts.identity, parts.caller), unreachableTimeoutMs };
}

/** The calls that allocations make to the servers. */
function allocRpcs(
  parts: AllocationParts,
): Pick<AllocationsDeps, 'send' | 'signIdentities' | 'awaitIngress' | 'diskServers'> {
  const { allocLink: link, identity, servers, caller, region } = parts;
  const { signal } = parts.shutdown;
  return {
    send: async (reports) => {
      const options = { signal, epoch: region.epoch };
      await caller.call(async (server) => link?.updateAllocs(server, identity, reports, options), options);
    },
    signIdentities: async ({ id, allocModifyIndex }, names) => {
      const query = { allocId: id, names, minIndex: allocModifyIndex };
      return caller.call(async (server) => (await link?.signIdentities(server, identity, query, { signal })) ?? [], {
        signal,
      });
    },
    awaitIngress: (query, signal) =>
      caller.poll(async (server, options) => parts.ingressLink?.(server, identity, query, options.signal), { signal }),
    diskServers: link?.disks && diskServers(link.disks, identity, () => servers.all()),
  };
}
