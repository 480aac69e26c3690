import { isIPv6 } from 'node:net';
import { decodeListing } from '../nft-listing.js';
import { machineAddress } from './machine-address.js';

/** Ports of a machine that admit new connections only from certain addresses. */
export interface FilteredPorts {
  readonly tcp: readonly number[];
  readonly udp: readonly number[];
  /** The addresses that may connect. An entry that is not the address of a machine is ignored. */
  readonly admitted: Iterable<string>;
  /** Local addresses on which one of the ports stays open. */
  readonly except?: readonly Endpoint[];
  /** The same ports inside the networks of tasks, to which a neighbouring machine may have a route. */
  readonly inner?: readonly Endpoint[];
}

interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** `drop` leaves the caller waiting, and `reject` tells it at once. */
export type Refusal = 'drop' | 'reject';

const SET_TYPES = {
  tcp_ports: 'inet_service',
  udp_ports: 'inet_service',
  admitted4: 'ipv4_addr',
  admitted6: 'ipv6_addr',
  open4: 'ipv4_addr . inet_service',
  open6: 'ipv6_addr . inet_service',
  inner4: 'ipv4_addr . inet_service',
  inner6: 'ipv6_addr . inet_service',
  uplinks: 'iface_index',
} as const;
type SetName = keyof typeof SET_TYPES;
const SETS = Object.keys(SET_TYPES) as readonly SetName[];

/** The elements of each set of the table, in the syntax of nft. */
export type Elements = Readonly<Record<SetName, ReadonlySet<string>>>;

/** @param uplinks - indexes of the bridges that lead to other machines */
export function elementsOf(ports: FilteredPorts, uplinks: readonly number[]): Elements {
  const { tcp, udp, admitted, except = [], inner = [] } = ports;
  const addresses = [...admitted].flatMap((text) => machineAddress(text) ?? []);
  return {
    tcp_ports: new Set(tcp.filter(isPort).map(String)),
    udp_ports: new Set(udp.filter(isPort).map(String)),
    admitted4: new Set(addresses.filter((address) => !isIPv6(address))),
    admitted6: new Set(addresses.filter((address) => isIPv6(address))),
    open4: pairsOf(except, false),
    open6: pairsOf(except, true),
    inner4: pairsOf(inner, false),
    inner6: pairsOf(inner, true),
    uplinks: new Set(uplinks.map(String)),
  };
}

const pairsOf = (endpoints: readonly Endpoint[], ofIpv6: boolean): ReadonlySet<string> =>
  new Set(
    endpoints.flatMap(({ address, port }) => {
      const valid = machineAddress(address);
      return valid !== undefined && isIPv6(valid) === ofIpv6 && isPort(port) ? `${valid} . ${port}` : [];
    }),
  );

const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port <= 65_535;

const chainsOf = (refusal: Refusal) => [
  {
    name: 'outsiders',
    hook: '',
    rules: [
      'iif lo return',
      'ip saddr @admitted4 return',
      'ip6 saddr @admitted6 return',
      // This rule admits tasks and containers, also on a bridge that an engine creates later.
      'meta iifkind "bridge" iif != @uplinks return',
      'ip daddr . th dport @open4 return',
      'ip6 daddr . th dport @open6 return',
      ...(refusal === 'drop' ? ['drop'] : ['meta l4proto tcp reject with tcp reset', 'reject']),
    ],
  },
  {
    name: 'prerouting',
    // The priority puts the chain after connection tracking (-200), and before DNAT (-100) changes the port.
    hook: 'type filter hook prerouting priority -110;',
    // TCP is matched by its flags, because connection tracking takes a connection that is older than this table for a
    // new one.
    rules: Object.entries({ tcp: 'tcp flags & (syn | ack) == syn', udp: 'ct state new' }).flatMap(
      ([protocol, isNew]) => [
        `${protocol} dport @${protocol}_ports ${isNew} fib daddr type local jump outsiders`,
        `ip daddr . ${protocol} dport @inner4 ${isNew} jump outsiders`,
        `ip6 daddr . ${protocol} dport @inner6 ${isNew} jump outsiders`,
      ],
    ),
  },
];

/** The commands that delete a table. They also succeed if the table does not exist. */
export const deletion = (name: string): readonly string[] => [`add table inet ${name}`, `delete table inet ${name}`];

/** The commands that replace a table. */
export const definition = (name: string, refusal: Refusal, elements: Elements): readonly string[] => [
  ...deletion(name),
  `table inet ${name} {`,
  ...SETS.map((set) => `set ${set} { type ${SET_TYPES[set]}; }`),
  ...chainsOf(refusal).flatMap((chain) => [`chain ${chain.name} { ${chain.hook}`, ...chain.rules, '}']),
  '}',
  ...changes(name, undefined, elements),
];

/** The commands that add and delete only the elements that differ. */
export const changes = (name: string, before: Elements | undefined, after: Elements): readonly string[] =>
  SETS.flatMap((set) =>
    Object.entries({
      delete: [...(before?.[set] ?? [])].filter((element) => !after[set].has(element)),
      add: [...after[set]].filter((element) => before?.[set].has(element) !== true),
    }).flatMap(([verb, list]) => (list.length === 0 ? [] : `${verb} element inet ${name} ${set} { ${list.join()} }`)),
  );

/** Whether each chain and each set is as long as it should be. @param listing - output of `nft -j list table` */
export function isIntact(listing: string, refusal: Refusal, elements: Elements): boolean {
  const objects = decodeListing(listing);
  return (
    chainsOf(refusal).every(
      ({ name, rules }) => objects.filter(({ rule }) => rule?.chain === name).length === rules.length,
    ) && SETS.every((name) => objects.find(({ set }) => set?.name === name)?.set?.elem.length === elements[name].size)
  );
}
