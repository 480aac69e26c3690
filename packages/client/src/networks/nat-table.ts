import { decodeValue } from '@steppe/domain/decoding/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import type { BridgeSettings } from '../drivers/group-networks.js';
import type { RunProgram } from '../host/run-program.js';
import { decodeListing, type NftObject } from './nft-listing.js';
import { runNftScript } from './nft-script.js';
import type { EntryChanges, PortEntry } from './port-entries.js';

/** Maps of forwarded ports: `any_…` for those on every address, which are used if the others have no entry. */
const MAPS = ['tcp_ports', 'udp_ports', 'any_tcp_ports', 'any_udp_ports'] as const;

const ADDRESS_AND_PORT = v.object({ concat: v.tuple([v.string(), v.number()]) });
const KEY = v.union([v.number(), ADDRESS_AND_PORT]);
const COMMENTED_KEY = v.object({ elem: v.object({ val: KEY, comment: v.optional(v.string()) }) });
const PORT_ELEMENTS = v.array(v.tuple([v.union([KEY, COMMENTED_KEY]), ADDRESS_AND_PORT]));

export interface TableContent {
  readonly entries: readonly PortEntry[];
  /** The name of the chain of each rule. */
  readonly rules: readonly string[];
}

/** The nftables table that forwards host ports to the groups on a bridge, and masquerades their own connections. */
export class NatTable {
  readonly name: string;
  readonly #run: RunProgram;

  constructor(name: string, run: RunProgram) {
    this.name = name;
    this.#run = run;
  }

  /** `undefined` if the table does not exist. */
  async read(): Promise<TableContent | undefined> {
    let text: string;
    try {
      text = await this.#run('nft', ['-j', 'list', 'table', 'ip', this.name]);
    } catch (error) {
      if (errorMessage(error).includes('No such file or directory')) return undefined;
      throw error;
    }
    const nftables = decodeListing(text);
    return { entries: nftables.flatMap(entriesIn), rules: nftables.flatMap(({ rule }) => rule?.chain ?? []) };
  }

  /**
   * Changes entries in one transaction.
   * @param bridge - if given, the table is also created, or its rules are replaced
   */
  async write({ deleted, added }: Omit<EntryChanges, 'refused'>, bridge?: BridgeSettings): Promise<void> {
    const table = `ip ${this.name}`;
    const script = [
      ...(bridge === undefined ? [] : definition(table, bridge)),
      ...deleted.map((entry) => `delete element ${table} ${mapOf(entry)} { ${shownKey(entry)} }`),
      ...added.map((entry) => {
        const comment = entry.owner === '' ? '' : ` comment "${entry.owner}"`;
        return `add element ${table} ${mapOf(entry)} { ${shownKey(entry)}${comment} : ${entry.address} . ${entry.port} }`;
      }),
    ];
    await runNftScript(this.#run, script);
  }
}

/** Whether each chain has as many rules as it should. */
export const isComplete = (content: TableContent | undefined, bridge: BridgeSettings): boolean =>
  chainsOf(bridge).every(({ name, rules }) => content?.rules.filter((chain) => chain === name).length === rules.length);

const chainsOf = ({ name, subnet }: BridgeSettings) => [
  {
    name: 'ports',
    hook: '',
    rules: [
      'dnat ip to ip daddr . tcp dport map @tcp_ports',
      'dnat ip to ip daddr . udp dport map @udp_ports',
      'dnat ip to tcp dport map @any_tcp_ports',
      'dnat ip to udp dport map @any_udp_ports',
    ],
  },
  { name: 'prerouting', hook: 'nat hook prerouting priority -100', rules: ['fib daddr type local jump ports'] },
  { name: 'output', hook: 'nat hook output priority -100', rules: ['fib daddr type local jump ports'] },
  {
    name: 'postrouting',
    hook: 'nat hook postrouting priority 100',
    rules: [
      `ip saddr ${subnet} oifname != "${name}" masquerade`,
      `ip saddr 127.0.0.0/8 oifname "${name}" masquerade`,
      `ip saddr ${subnet} oifname "${name}" ct status dnat masquerade`,
    ],
  },
  {
    // `route_localnet` would otherwise let groups connect to programs that listen on the node's loopback addresses.
    name: 'input',
    hook: 'filter hook input priority 0',
    rules: [`iifname "${name}" ip daddr 127.0.0.0/8 ct status & dnat == 0 drop`],
  },
];

function definition(table: string, bridge: BridgeSettings): readonly string[] {
  const target = 'ipv4_addr . inet_service';
  return [
    `add table ${table}`,
    ...MAPS.map(
      (map) => `add map ${table} ${map} { type ${map.startsWith('any') ? 'inet_service' : target} : ${target}; }`,
    ),
    ...chainsOf(bridge).flatMap(({ name, hook, rules }) => [
      `add chain ${table} ${name}${hook === '' ? '' : ` { type ${hook}; }`}`,
      `flush chain ${table} ${name}`,
      ...rules.map((rule) => `add rule ${table} ${name} ${rule}`),
    ]),
  ];
}

const mapOf = ({ protocol, hostIp }: PortEntry): string => `${hostIp === '' ? 'any_' : ''}${protocol}_ports`;

const shownKey = ({ hostIp, hostPort }: PortEntry): string =>
  hostIp === '' ? `${hostPort}` : `${hostIp} . ${hostPort}`;

function entriesIn({ map }: NftObject): readonly PortEntry[] {
  if (map === undefined || !MAPS.some((name) => name === map.name)) return [];
  const protocol = map.name.includes('tcp') ? 'tcp' : 'udp';
  return decodeValue(PORT_ELEMENTS, map.elem, { subject: `the map ${map.name}` }).map(([shown, target]) => {
    const { val: key, comment = '' } = typeof shown === 'object' && 'elem' in shown ? shown.elem : { val: shown };
    const [hostIp, hostPort] = typeof key === 'number' ? ['', key] : key.concat;
    const [address, port] = target.concat;
    return { protocol, hostIp, hostPort, address, port, owner: comment };
  });
}
