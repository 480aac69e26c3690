import type { BridgeSettings } from '../drivers/group-networks.js';
import type { RunProgram } from '../host/run-program.js';
import type { Link } from './links.js';
import { isComplete, type NatTable, type TableContent } from './nat-table.js';
import type { EntryChanges } from './port-entries.js';
import type { RepairLog } from './repair-log.js';
import { UdpFlows } from './udp-flows.js';

/** Prints the settings that were off. */
const ENABLE = `
cd /proc/sys/net/ipv4 || exit
for name; do [ "$(cat "$name")" = 1 ] || { echo 1 >"$name" && echo "$name"; } || exit; done`;

export interface ForwardingPlan {
  readonly table: NatTable;
  readonly content: TableContent | undefined;
  readonly changes: EntryChanges;
  readonly bridge: BridgeSettings;
  /** Addresses of the groups that may have been sending while the rules were missing. */
  readonly running: readonly string[];
  readonly links: readonly Link[];
}

/** Applies changes of forwarded ports, with the kernel settings, rules and conntrack entries that they depend on. */
export class PortForwarding {
  readonly #run: RunProgram;
  readonly #flows: UdpFlows;
  /** Rules from before the agent restarted may be for another subnet, so each process writes them once. */
  #written = '';

  constructor(deps: { readonly run: RunProgram; readonly log: RepairLog }) {
    this.#run = deps.run;
    this.#flows = new UdpFlows(deps);
  }

  /** @returns the parts that were missing */
  async apply({ table, content, changes, bridge, running, links }: ForwardingPlan): Promise<readonly string[]> {
    // The last setting allows connections from 127.0.0.1 to forwarded ports.
    const settings = ['ip_forward', `conf/${bridge.name}/forwarding`, `conf/${bridge.name}/route_localnet`];
    const enabled = await this.enable(settings);
    const hasRules = isComplete(content, bridge);
    const version = JSON.stringify([table.name, bridge]);
    await table.write(changes, hasRules && this.#written === version ? undefined : bridge);
    this.#written = version;
    const kept = hasRules ? [] : (content?.entries ?? []).filter((entry) => !changes.deleted.includes(entry));
    const local = links.flatMap(({ addresses }) => addresses);
    await this.#flows.follow({ deleted: changes.deleted, added: [...kept, ...changes.added] }, local);
    if (!hasRules) await this.#flows.deleteUnmasqueraded(running);
    const ports = changes.added.filter(({ address }) => running.includes(address)).map(({ hostPort }) => hostPort);
    return [
      ...enabled,
      ...(hasRules ? [] : [`table ${table.name}`]),
      ...(ports.length === 0 ? [] : [`ports ${[...new Set(ports)].join(' ')}`]),
    ];
  }

  /** Turns on settings in `net.ipv4`. @returns those that were off */
  async enable(settings: readonly string[]): Promise<readonly string[]> {
    return (await this.#run('sh', ['-c', ENABLE, 'sh', ...settings])).split('\n').filter(Boolean);
  }

  async delete(table: NatTable, deleted: EntryChanges['deleted']): Promise<void> {
    await table.write({ deleted, added: [] });
    await this.#flows.follow({ deleted, added: [] }, []);
  }
}
