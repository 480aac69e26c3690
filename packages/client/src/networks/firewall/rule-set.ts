import type { BridgeSettings } from '../../drivers/group-networks.js';
import { rangeOf } from '../ipv4.js';

/** A kind of packet that a firewall must forward. */
export interface Packet {
  /** Names of interfaces. */
  readonly in: string;
  readonly out: string;
  /** The subnet of the groups; empty for a machine elsewhere. */
  readonly source: string;
  readonly destination: string;
  readonly protocol: string;
  /** Conntrack's state and status, in lower case. */
  readonly state: readonly string[];
}

export interface Condition {
  /** `other` holds for no packet: a rule about certain ports or marks is not about groups as a whole. */
  readonly field: keyof Packet | 'other';
  /** Alternatives. Names of interfaces may end in `*`. */
  readonly values: readonly string[];
  readonly isNegated: boolean;
}

export interface Rule {
  readonly conditions: readonly Condition[];
  readonly verdict: 'accept' | 'block' | 'return' | 'jump' | 'goto' | 'continue';
  /** The chain of a `jump` or `goto`. */
  readonly target?: string;
}

/** A chain at the forward hook, with the chains that it can reach. */
export interface RuleSet {
  readonly entry: string;
  readonly dropsByDefault: boolean;
  readonly chains: ReadonlyMap<string, readonly Rule[]>;
}

/** A rule that a packet has matched. The policy comes after the last rule. */
export interface Step {
  readonly chain: string;
  readonly index: number;
  readonly conditions: readonly Condition[];
}

/** The packets that groups need. */
export interface Traffic {
  readonly fromGroups: readonly Packet[];
  /** Replies, and connections to forwarded ports. */
  readonly toGroups: readonly Packet[];
}

export const OTHER: Condition = { field: 'other', values: [], isNegated: false };

/** The kernel's limit. */
const MAX_DEPTH = 16;

/**
 * @param uplink - the interface that leads to other machines
 * @param filtersBridges - whether packets between the ports of a bridge pass the firewall (`br_netfilter`)
 */
export function trafficOf({ name, subnet }: BridgeSettings, uplink: string, filtersBridges: boolean): Traffic {
  const outward = { in: name, out: uplink, source: subnet, destination: '' };
  const inward = { in: uplink, out: name, source: '', destination: subnet };
  const across = { ...outward, out: name, destination: subnet };
  const packets = (way: typeof outward, ...states: readonly (readonly string[])[]): readonly Packet[] =>
    states.flatMap((state) => ['tcp', 'udp'].map((protocol) => ({ ...way, protocol, state })));
  return {
    fromGroups: [...packets(outward, ['new'], ['established']), ...(filtersBridges ? packets(across, ['new']) : [])],
    toGroups: packets(inward, ['established'], ['new', 'dnat']),
  };
}

/** For each packet that is dropped or rejected, the rules that lead there. */
export function blockedPaths(rules: RuleSet, packets: readonly Packet[]): readonly (readonly Step[])[] {
  const { entry, dropsByDefault, chains } = rules;
  const policy = [{ chain: entry, index: chains.get(entry)?.length ?? 0, conditions: [] }];
  return packets.flatMap((packet) => {
    const outcome = walk(rules, entry, packet, []) ?? (dropsByDefault ? policy : 'accept');
    return outcome === 'accept' ? [] : [outcome];
  });
}

/** Whether a packet is blocked for its interfaces or addresses, rather than for want of a rule that accepts it. */
export const isDeliberate = (path: readonly Step[]): boolean =>
  path.some(({ conditions }) => conditions.some(({ field }) => field !== 'protocol' && field !== 'state'));

export const namesInterface = ({ chains }: RuleSet, name: string): boolean =>
  [...chains.values()].some((rules) =>
    rules.some(({ conditions }) => conditions.some(({ values }) => values.includes(name))),
  );

/** @returns `undefined` if the chain returns without a verdict */
function walk(
  rules: RuleSet,
  chain: string,
  packet: Packet,
  before: readonly Step[],
): readonly Step[] | 'accept' | undefined {
  if (before.length > MAX_DEPTH) return undefined;
  for (const [index, { conditions, verdict, target = '' }] of (rules.chains.get(chain) ?? []).entries()) {
    if (verdict === 'continue' || !conditions.every((condition) => holds(condition, packet))) continue;
    if (verdict === 'accept') return verdict;
    if (verdict === 'return') return undefined;
    const path = [...before, { chain, index, conditions }];
    const outcome = verdict === 'block' ? path : walk(rules, target, packet, path);
    if (outcome !== undefined || verdict === 'goto') return outcome;
  }
  return undefined;
}

function holds({ field, values, isNegated }: Condition, packet: Packet): boolean {
  if (field === 'other') return false;
  if (field === 'state') return values.some((value) => packet.state.includes(value)) !== isNegated;
  const actual = packet[field];
  if (field !== 'source' && field !== 'destination') {
    const isNamed = (value: string): boolean =>
      value.endsWith('*') ? actual.startsWith(value.slice(0, -1)) : actual === value;
    return values.some(isNamed) !== isNegated;
  }
  if (actual === '') return values.includes('0.0.0.0/0') !== isNegated;
  // A condition must hold for all groups.
  const [first, last] = rangeOf(actual);
  const ranges = values.map(rangeOf);
  return isNegated
    ? ranges.every(([from, to]) => to < first || from > last)
    : ranges.some(([from, to]) => from <= first && to >= last);
}
