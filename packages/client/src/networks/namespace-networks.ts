import { isUuid, type AllocatedPort } from '@steppe/domain';
import type { Logger } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isIPv6 } from 'node:net';
import type { GroupNetwork } from '../drivers/alloc-context.js';
import type { BridgeSettings, GroupNetworkRequest, GroupNetworks } from '../drivers/group-networks.js';
import type { RunProgram } from '../host/run-program.js';
import { BridgeDevice } from './bridge-device.js';
import { freeAddress } from './bridge-options.js';
import { DriftCheck } from './drift-check.js';
import { HostFirewall } from './firewall/host-firewall.js';
import { readLinks, readNamespaces, type Link } from './links.js';
import { findPortInUse } from './listening-ports.js';
import { NatTable } from './nat-table.js';
import { entryChanges, type ForwardedGroup, type PortEntry } from './port-entries.js';
import { PortForwarding } from './port-forwarding.js';
import { RepairLog, type Problem } from './repair-log.js';

/** Directory in which `ip netns` keeps namespaces. */
const NAMESPACES = '/run/netns';
const OWNER = 'steppe';
/** The error of `ip` for a file in that directory that is no longer a mount point. */
const DEAD_NAMESPACE = /setting the network namespace \S+ failed: Invalid argument/;

interface ConnectedGroup extends ForwardedGroup {
  readonly allocId: string;
  readonly bridge: BridgeSettings;
}

/**
 * Creates a network namespace for each group and connects it to a bridge. The alias of each interface has its owner and
 * address, so nothing has to be stored.
 */
export class NamespaceNetworks implements GroupNetworks {
  readonly #run: RunProgram;
  readonly #log: RepairLog;
  readonly #device: BridgeDevice;
  readonly #forwarding: PortForwarding;
  readonly #firewall: HostFirewall;
  readonly #drift: DriftCheck;
  /** Two changes at once might choose the same address. */
  readonly #queue = new SerialQueue();
  /** The groups that this process has created or found again, by allocation. */
  readonly #groups = new Map<string, ConnectedGroup>();

  constructor({ run, logger }: { readonly run: RunProgram; readonly logger: Logger }) {
    const deps = { run, log: new RepairLog(logger) };
    this.#run = run;
    this.#log = deps.log;
    this.#device = new BridgeDevice(run);
    this.#forwarding = new PortForwarding(deps);
    this.#firewall = new HostFirewall(deps);
    this.#drift = new DriftCheck(deps);
  }

  create(request: GroupNetworkRequest, before?: GroupNetwork): Promise<GroupNetwork> {
    return this.#queue.run(async () => {
      const isThere = await this.#isUsable(request.allocId);
      try {
        return await this.#create(request, isThere ? (before?.address ?? '') : undefined);
      } catch (error) {
        // Tasks may be running in a namespace that was there before.
        if (!isThere) await this.#remove(request.allocId).catch(() => undefined);
        throw error;
      }
    });
  }

  remove(allocId: string): Promise<void> {
    return this.#queue.run(() => this.#remove(allocId));
  }

  /**
   * Removes networks left over from before the agent restarted. One that cannot be removed does not hold up the others.
   * @param known - allocations that keep their networks
   */
  removeOthers(nodeId: string, known: ReadonlySet<string>): Promise<void> {
    return this.#queue.run(async () => {
      const problems: Problem[] = [];
      // Without the program `ip`, there cannot be any.
      for (const allocId of await readNamespaces(this.#run).catch(() => [])) {
        if (known.has(allocId) || !isUuid(allocId)) continue;
        // A namespace that cannot be entered belongs to a program with other mounts or privileges.
        const links = await readLinks(this.#run, allocId).catch(() => []);
        if (!links.some(({ name, alias }) => name === 'lo' && alias === `${OWNER}:${nodeId}`)) continue;
        await this.#remove(allocId).catch((error: unknown) => {
          const fields = { alloc_id: allocId, error: errorMessage(error) };
          problems.push({ message: 'failed to remove allocation network', fields });
        });
      }
      this.#log.problems('leftovers', problems);
    });
  }

  reconcile(): Promise<void> {
    return this.#queue.run(async () => {
      const bridges = new Map(Array.from(this.#groups.values(), ({ bridge }) => [bridge.name, bridge]));
      for (const bridge of bridges.values()) {
        await this.#drift.run(this.#createTable(bridge.name).name, () => this.#align(bridge));
      }
    });
  }

  /** Removes the file of a dead namespace, which survives a reboot if `/run` is on a disk. */
  async #isUsable(allocId: string): Promise<boolean> {
    if (!(await readNamespaces(this.#run)).includes(allocId)) return false;
    try {
      await readLinks(this.#run, allocId);
      return true;
    } catch (error) {
      if (!DEAD_NAMESPACE.test(errorMessage(error))) throw error;
      await this.#remove(allocId);
      return false;
    }
  }

  /** @param recorded - the address that the namespace had, or empty; `undefined` if there is no namespace yet */
  async #create(request: GroupNetworkRequest, recorded: string | undefined): Promise<GroupNetwork> {
    const { allocId, nodeId, mode, hostname, ports, bridge } = request;
    if (recorded === undefined) {
      await this.#run('ip', ['netns', 'add', allocId]);
      await this.#run('ip', ['-n', allocId, 'link', 'set', 'dev', 'lo', 'alias', `${OWNER}:${nodeId}`, 'up']);
    }
    const network = { namespace: `${NAMESPACES}/${allocId}`, address: '', hostname };
    if (mode === 'none') return network;
    const links = await readLinks(this.#run);
    const known = addressOf(links.find(({ name }) => name === deviceOf(allocId)));
    if (known === undefined) await this.#checkPorts(ports);
    const used = new Set([...addressesOf(links), ...Array.from(this.#groups.values(), ({ address }) => address)]);
    const address = known ?? (recorded && !used.has(recorded) ? recorded : freeAddress(bridge, used));
    if (address === undefined) throw new Error(`no address is free in ${bridge.subnet}`);
    const group = { allocId, bridge, address, ports, owner: '' };
    // Tasks that kept running need repairs even if this attempt fails.
    if (known !== undefined) this.#groups.set(allocId, group);
    this.#drift.invalidate();
    await this.#align(bridge, group);
    this.#groups.set(allocId, group);
    return { ...network, address };
  }

  async #checkPorts(ports: readonly AllocatedPort[]): Promise<void> {
    const unsupported = ports.find(({ hostIp }) => isIPv6(hostIp));
    if (unsupported !== undefined) {
      const { value, hostIp } = unsupported;
      throw new Error(`port ${value} on ${hostIp} cannot be forwarded: group networks do not support IPv6`);
    }
    const used = await findPortInUse(ports, this.#run);
    if (used !== undefined) throw new Error(`port ${used.value} is already in use on this node`);
  }

  /**
   * Brings the kernel in line with the groups of a bridge.
   * @param created - the group that is being created. Only its problems are thrown; those of others are logged.
   */
  async #align(bridge: BridgeSettings, created?: ConnectedGroup): Promise<void> {
    const running = [...this.#groups.values()].filter((group) => group.bridge.name === bridge.name);
    const groups = created === undefined || running.includes(created) ? running : [...running, created];
    const table = this.#createTable(bridge.name);
    // In this order, an entry that another agent adds meanwhile is not seen without its interface.
    const content = await table.read();
    const links = await readLinks(this.#run);
    const restored = [...(await this.#device.prepare(bridge, links))];
    const problems: Problem[] = [];
    const report = (fields: Problem['fields']): void =>
      void problems.push({ message: 'failed to repair a group network', fields });
    for (const group of groups) {
      try {
        const isChanged = await this.#connect(group, links);
        if (isChanged && running.includes(group)) restored.push(`interface ${deviceOf(group.allocId)}`);
      } catch (error) {
        if (group === created) throw error;
        report({ alloc_id: group.allocId, error: errorMessage(error) });
      }
    }
    const connected = new Set(addressesOf(links));
    const changes = entryChanges(content?.entries ?? [], groups, ({ address }) => !connected.has(address));
    for (const entry of changes.refused) {
      if (entry.address === created?.address) throw new Error(takenPort(entry));
      report({ address: entry.address, error: takenPort(entry) });
    }
    const addresses = running.map(({ address }) => address);
    restored.push(...(await this.#forwarding.apply({ table, content, changes, bridge, running: addresses, links })));
    if (running.length > 0) this.#log.reportRepair(bridge.name, restored);
    this.#log.problems('groups', problems);
    await this.#firewall.open(bridge, links);
  }

  /** @returns whether anything was missing */
  async #connect({ allocId, bridge, address }: ConnectedGroup, links: readonly Link[]): Promise<boolean> {
    const device = deviceOf(allocId);
    const link = links.find(({ name }) => name === device);
    const veth = { namespace: allocId, device, alias: `${OWNER}:${address}`, address };
    if (link === undefined) await this.#device.connect(bridge, veth);
    else if (link.master === '') await this.#device.configure(bridge, veth);
    else if (link.isUp && link.isHairpin) return false;
    // A group stays on its bridge if the configured name has changed since its start.
    else await this.#device.attach(link.master, device);
    return true;
  }

  /** Tries every step, even if another one fails. */
  async #remove(allocId: string): Promise<void> {
    const group = this.#groups.get(allocId);
    this.#groups.delete(allocId);
    if (this.#groups.size === 0) this.#log.clearFaults();
    const links = await readLinks(this.#run);
    const link = links.find(({ name }) => name === deviceOf(allocId));
    const address = addressOf(link) ?? group?.address;
    const bridge = links.find(({ name }) => name === (link?.master || group?.bridge.name));
    const bridgeName = group?.bridge.name ?? bridge?.name;
    const steps = [
      bridge && (() => this.#device.pin(bridge)),
      bridgeName !== undefined && (() => this.#closePorts(this.#createTable(bridgeName), address)),
      // Would otherwise stay as long as a process uses the namespace.
      link?.kind === 'veth' && (() => this.#run('ip', ['link', 'delete', 'dev', link.name])),
      (await readNamespaces(this.#run)).includes(allocId) && (() => this.#run('ip', ['netns', 'delete', allocId])),
    ];
    const problems: string[] = [];
    for (const step of steps) {
      try {
        if (step) await step();
      } catch (error) {
        problems.push(errorMessage(error));
      }
    }
    if (problems.length > 0) throw new Error(problems.join('; '));
  }

  async #closePorts(table: NatTable, address: string | undefined): Promise<void> {
    const entries = (await table.read())?.entries ?? [];
    await this.#forwarding.delete(
      table,
      entries.filter((entry) => entry.address === address),
    );
  }

  #createTable(bridge: string): NatTable {
    return new NatTable(natTableOf(bridge), this.#run);
  }
}

export const natTableOf = (bridge: string): string => (bridge === 'nomad-b' ? OWNER : `${OWNER}-${bridge}`);

/** Names of interfaces have at most 15 characters. */
const deviceOf = (allocId: string): string => `v${allocId.slice(0, 8)}`;

/** The address of the group behind the host end of a veth pair. */
function addressOf(link: Link | undefined): string | undefined {
  const [owner, address] = link?.kind === 'veth' ? link.alias.split(':') : [];
  return owner === OWNER ? address : undefined;
}

const addressesOf = (links: readonly Link[]): readonly string[] => links.flatMap((link) => addressOf(link) ?? []);

const takenPort = ({ hostPort }: PortEntry): string => `port ${hostPort} is already forwarded to another group`;
