import type { AllocatedPort } from '@steppe/domain';
import { errorMessage } from '@steppe/domain';
import { isIPv6 } from 'node:net';
import type { BridgeSettings } from '../drivers/group-networks.js';
import type { RunProgram } from '../host/run-program.js';

/** Maps of forwarded ports: `any_…` for those on every address, which are used if the others have no entry. */
const MAPS = ['tcp_ports', 'udp_ports', 'any_tcp_ports', 'any_udp_ports'] as const;

/** An entry of a map, as `nft -j` shows it. */
type Element = readonly [key: number | Concat, target: Concat];
interface Concat {
  readonly concat: readonly (string | number)[];
}
interface NftObject {
  readonly map?: { readonly name: string; readonly elem?: readonly Element[] };
}

/** Forwards host ports to groups on a bridge, with its own nftables table. */
export class PortForwarding {
  readonly #table: string;
  readonly #run: RunProgram;

  /** @param bridge - name of the bridge; its default has the table `steppe` */
  constructor(bridge: string, run: RunProgram) {
    this.#table = bridge === 'nomad-b' ? 'steppe' : `steppe-${bridge}`;
    this.#run = run;
  }

  /** Creates or repairs the table; existing entries stay. */
  async prepare({ name, subnet }: BridgeSettings): Promise<void> {
    const table = `ip ${this.#table}`;
    const target = 'ipv4_addr . inet_service';
    await this.#nft(`
add table ${table}
${MAPS.map((map) => `add map ${table} ${map} { type ${map.startsWith('any') ? 'inet_service' : target} : ${target}; }`).join('\n')}
add chain ${table} ports
add chain ${table} prerouting { type nat hook prerouting priority -100; }
add chain ${table} output { type nat hook output priority -100; }
add chain ${table} postrouting { type nat hook postrouting priority 100; }
flush chain ${table} ports
flush chain ${table} prerouting
flush chain ${table} output
flush chain ${table} postrouting
add rule ${table} ports dnat ip to ip daddr . tcp dport map @tcp_ports
add rule ${table} ports dnat ip to ip daddr . udp dport map @udp_ports
add rule ${table} ports dnat ip to tcp dport map @any_tcp_ports
add rule ${table} ports dnat ip to udp dport map @any_udp_ports
add rule ${table} prerouting fib daddr type local jump ports
add rule ${table} output fib daddr type local jump ports
add rule ${table} postrouting ip saddr ${subnet} oifname != "${name}" masquerade
add rule ${table} postrouting ip saddr 127.0.0.0/8 oifname "${name}" masquerade
add rule ${table} postrouting ip saddr ${subnet} oifname "${name}" ct status dnat masquerade
`);
    await this.#accept(name);
  }

  /** Forwards the ports of a group, and nothing else, to its address. */
  async set(address: string, ports: readonly AllocatedPort[]): Promise<void> {
    const unsupported = ports.find(({ hostIp }) => isIPv6(hostIp));
    if (unsupported !== undefined) {
      const { value, hostIp } = unsupported;
      throw new Error(`port ${value} on ${hostIp} cannot be forwarded: group networks do not support IPv6`);
    }
    const lines = ports.flatMap(({ value, to, hostIp }) =>
      ['tcp', 'udp'].map((protocol) => {
        const [map, key] =
          hostIp === '' ? [`any_${protocol}_ports`, value] : [`${protocol}_ports`, `${hostIp} . ${value}`];
        return `add element ip ${this.#table} ${map} { ${key} : ${address} . ${to > 0 ? to : value} }`;
      }),
    );
    const script = [...(await this.#deletions(address)), ...lines];
    if (script.length === 0) return;
    try {
      // One transaction, which fails if a port belongs to another group.
      await this.#nft(script.join('\n'));
    } catch (error) {
      const taken = /add element .*\{ (?:\S+ \. )?(\d+) :/.exec(errorMessage(error))?.[1];
      if (taken === undefined || !errorMessage(error).includes('File exists')) throw error;
      throw new Error(`port ${taken} is already forwarded to another group`, { cause: error });
    }
  }

  async clear(address: string): Promise<void> {
    const script = await this.#deletions(address);
    if (script.length > 0) await this.#nft(script.join('\n'));
  }

  async #deletions(address: string): Promise<readonly string[]> {
    const { nftables } = JSON.parse(await this.#run('nft', ['-j', 'list', 'table', 'ip', this.#table])) as {
      readonly nftables: readonly NftObject[];
    };
    return nftables.flatMap(({ map }) =>
      (map?.elem ?? [])
        .filter(([, target]) => target.concat[0] === address)
        .map(([key]) => {
          const shown = typeof key === 'number' ? key : key.concat.join(' . ');
          return `delete element ip ${this.#table} ${map?.name} { ${shown} }`;
        }),
    );
  }

  /** Docker and some firewalls drop forwarded packets unless a rule in their own table accepts them. */
  async #accept(bridge: string): Promise<void> {
    // Machines without this program have no such rules.
    const rules = await this.#run('iptables', ['-w', '-S']).catch(() => '');
    const isDropped = /^-P FORWARD DROP$/m.test(rules);
    const chain = /^-N DOCKER-USER$/m.test(rules) ? 'DOCKER-USER' : 'FORWARD';
    if (!isDropped && chain === 'FORWARD') return;
    for (const side of ['-i', '-o']) {
      const rule = [chain, side, bridge, '-j', 'ACCEPT'];
      if (!rules.includes(`-A ${rule.join(' ')}\n`)) await this.#run('iptables', ['-w', '-I', ...rule]);
    }
  }

  async #nft(script: string): Promise<void> {
    await this.#run('nft', ['-f', '-'], script);
  }
}
