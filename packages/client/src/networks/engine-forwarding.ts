import type { Logger } from '@steppe/runtime';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { isIPv6 } from 'node:net';
import type { BridgeSettings, GroupNetworkRequest } from '../drivers/group-networks.js';
import type { RunProgram } from '../host/run-program.js';
import { BridgeDevice } from './bridge-device.js';
import { DriftCheck } from './drift-check.js';
import { HostFirewall } from './firewall/host-firewall.js';
import { readLinks, type Link } from './links.js';
import { NatTable } from './nat-table.js';
import { entriesOf, entryChanges, keyOf, type ForwardedGroup, type PortEntry } from './port-entries.js';
import { PortForwarding } from './port-forwarding.js';
import { RepairLog } from './repair-log.js';
import { UdpFlows } from './udp-flows.js';

/** A group whose network a container engine holds. */
export interface EngineGroup extends Pick<GroupNetworkRequest, 'allocId' | 'nodeId' | 'ports' | 'bridge'> {
  readonly address: string;
  readonly namespace: string;
  /** Whether the container that holds the network may have ended, in which case the engine was right to drop its rules. */
  readonly mayHaveEnded: () => Promise<boolean>;
}

/**
 * Alias of a bridge for which the engine has written NAT rules. It outlasts both the rules and the agent, and tells an
 * engine that lost its rules from one that was configured to write none.
 */
const HAD_RULES = 'steppe:nat';

/** The NAT rules of other programs, wherever an engine may keep them. */
const FOREIGN_RULES = `
nft -s -t list ruleset | sed '/^table ip steppe/,/^}/d'
iptables-nft -w -t nat -S
if grep -qx nat /proc/net/ip_tables_names; then iptables-legacy -w -t nat -S || iptables -w -t nat -S; fi
true`;

/**
 * Stands in for the NAT rules of a container engine while they are missing. Engines write them when a container starts,
 * and do not notice when a reload of the firewall deletes them. No method rejects.
 */
export class EngineForwarding {
  readonly #run: RunProgram;
  readonly #log: RepairLog;
  readonly #table: NatTable;
  readonly #device: BridgeDevice;
  readonly #forwarding: PortForwarding;
  readonly #flows: UdpFlows;
  readonly #firewall: HostFirewall;
  readonly #drift: DriftCheck;
  readonly #queue = new SerialQueue();
  readonly #groups = new Map<string, EngineGroup>();
  /** Groups for which outdated UDP flows have been deleted. Not every engine does that. */
  readonly #redirected = new WeakSet<EngineGroup>();

  /** @param network - name of the engine's network */
  constructor(network: string, { run, logger }: { readonly run: RunProgram; readonly logger: Logger }) {
    const deps = { run, log: new RepairLog(logger) };
    this.#run = run;
    this.#log = deps.log;
    this.#table = new NatTable(`steppe-engine-${network}`, run);
    this.#device = new BridgeDevice(run);
    this.#forwarding = new PortForwarding(deps);
    this.#flows = new UdpFlows(deps);
    this.#firewall = new HostFirewall(deps);
    this.#drift = new DriftCheck(deps);
  }

  /** Adds a group, or updates one whose network was replaced. */
  add(group: EngineGroup): Promise<void> {
    return this.#queue.run(async () => {
      const known = this.#groups.get(group.allocId);
      if (known?.address === group.address && known.namespace === group.namespace) return;
      this.#groups.set(group.allocId, group);
      this.#drift.invalidate();
      await this.#reconcile();
    });
  }

  reconcile(): Promise<void> {
    return this.#queue.run(() => this.#reconcile());
  }

  remove(allocId: string): Promise<void> {
    return this.#queue.run(async () => {
      const group = this.#groups.get(allocId);
      this.#groups.delete(allocId);
      if (this.#groups.size === 0) this.#log.clearFaults();
      await this.#closePorts(({ owner }) => owner.endsWith(`/${allocId}`));
      if (group === undefined || !this.#redirected.has(group)) return;
      await this.#flows.follow({ deleted: entriesOf(forwarded(group)), added: [] }, []);
    });
  }

  /** @param known - allocations that keep their ports */
  removeOthers(nodeId: string, known: ReadonlySet<string>): Promise<void> {
    return this.#queue.run(() =>
      this.#closePorts(({ owner }) => {
        const [node, allocId = ''] = owner.split('/');
        return node === nodeId && !known.has(allocId) && !this.#groups.has(allocId);
      }),
    );
  }

  async #reconcile(): Promise<void> {
    const [first] = this.#groups.values();
    if (first !== undefined) await this.#drift.run(this.#table.name, () => this.#align(first.bridge));
  }

  async #align({ subnet, gateway }: EngineGroup['bridge']): Promise<void> {
    // Nodes that run only containers need not have `ip`. Remote and rootless engines have no bridge here.
    const links = await readLinks(this.#run).catch(() => []);
    const link = links.find(({ kind, addresses }) => kind === 'bridge' && addresses.includes(gateway));
    if (link === undefined) return;
    // Some engines choose the name of the interface themselves.
    const bridge = { name: link.name, subnet, gateway };
    await this.#device.pin(link);
    const rules = await this.#run('sh', ['-c', FOREIGN_RULES]);
    const all = [...this.#groups.values()];
    const withoutRules = all.filter((group) => !hasRules(forwarded(group), subnet, rules));
    if (link.alias !== HAD_RULES) {
      if (withoutRules.length === all.length) return;
      await this.#run('ip', ['link', 'set', 'dev', link.name, 'alias', HAD_RULES]);
    }
    const lost: EngineGroup[] = [];
    for (const group of withoutRules) if (!(await group.mayHaveEnded())) lost.push(group);
    this.#log.reportRepair(link.name, await this.#standIn(lost, bridge, links));
    await this.#firewall.open(bridge, links, { isOfEngine: true });
    const added = all.filter((group) => !this.#redirected.has(group));
    const local = links.flatMap(({ addresses }) => addresses);
    await this.#flows.follow({ deleted: [], added: added.map(forwarded).flatMap(entriesOf) }, local);
    for (const group of added) this.#redirected.add(group);
  }

  /** Forwards the ports of these groups, and no longer those of the others. @returns the parts that were missing */
  async #standIn(
    lost: readonly EngineGroup[],
    bridge: BridgeSettings,
    links: readonly Link[],
  ): Promise<readonly string[]> {
    const table = this.#table;
    const content = lost.length > 0 ? await table.read() : await table.read().catch(() => undefined);
    if (lost.length === 0 && content === undefined) return this.#forwarding.enable(['ip_forward']);
    const all = [...this.#groups.values()];
    // The engine has given these ports to the groups, so entries for anybody else are outdated.
    const taken = new Set(all.map(forwarded).flatMap(entriesOf).map(keyOf));
    const groups = all.map((group) => forwarded(lost.includes(group) ? group : { ...group, ports: [] }));
    const changes = entryChanges(content?.entries ?? [], groups, (entry) => taken.has(keyOf(entry)));
    const running = lost.map(({ address }) => address);
    const restored = await this.#forwarding.apply({ table, content, changes, bridge, running, links });
    const withoutHairpin = links.filter(({ master, isHairpin }) => master === bridge.name && !isHairpin);
    if (lost.length > 0) for (const { name } of withoutHairpin) await this.#device.attach(bridge.name, name);
    return restored;
  }

  async #closePorts(isClosed: (entry: PortEntry) => boolean): Promise<void> {
    // Nodes that run only containers need not have `nft`.
    const content = await this.#table.read().catch(() => undefined);
    try {
      await this.#forwarding.delete(this.#table, content?.entries.filter(isClosed) ?? []);
    } catch (error) {
      const fields = { table: this.#table.name, error: errorMessage(error) };
      this.#log.problems('removal', [{ message: 'failed to delete forwarded ports', fields }]);
    }
  }
}

const forwarded = ({ allocId, nodeId, address, ports }: EngineGroup): ForwardedGroup => ({
  address,
  ports: ports.filter(({ hostIp }) => !isIPv6(hostIp)),
  owner: `${nodeId}/${allocId}`,
});

/** Engines forward a port to `address:port`, and masquerade either the subnet or each address. */
const hasRules = ({ address, ports }: ForwardedGroup, subnet: string, rules: string): boolean =>
  (ports.length > 0 ? [`${address}:`] : [subnet, `${address}/32`]).some((text) => rules.includes(` ${text}`));
