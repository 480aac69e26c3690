import type { NodeListStub, Usage } from '@steppe/api';
import type { Resource } from '../../parts/usage/amounts.js';
import type { CurrentUsage } from '../../parts/usage/use-usage.js';
import { sum } from './reservation.js';

type Member = Pick<NodeListStub, 'ID' | 'NodePool' | 'Datacenter' | 'Status' | 'SchedulingEligibility'>;

/** The nodes of one pool in one datacenter. */
export interface CapacityGroup {
  readonly pool: string;
  readonly datacenter: string;
  readonly count: number;
  /** How many of them accept new allocations. */
  readonly eligible: number;
  /** Sums over the connected nodes; `undefined` if one of them is unknown. */
  readonly usage: CurrentUsage | undefined;
  /** What new allocations can still reserve. */
  readonly free: Readonly<Record<Resource, number>> | undefined;
}

/** Adds up nodes by pool and datacenter, in the order of those names. */
export function capacityGroups(
  nodes: readonly Member[],
  usageOf: (id: string) => CurrentUsage | undefined,
): readonly CapacityGroup[] {
  const groups = new Map<string, [Member, ...Member[]]>();
  for (const node of nodes) {
    const key = JSON.stringify([node.NodePool, node.Datacenter]);
    const members = groups.get(key);
    if (members === undefined) groups.set(key, [node]);
    else members.push(node);
  }
  const usagesOf = (members: readonly Member[]): readonly CurrentUsage[] | undefined => {
    const known = members.flatMap(({ ID }) => usageOf(ID) ?? []);
    return known.length === members.length ? known : undefined;
  };
  return [...groups.values()]
    .map((members): CapacityGroup => {
      const connected = members.filter(({ Status }) => Status === 'ready');
      const eligible = connected.filter(({ SchedulingEligibility }) => SchedulingEligibility === 'eligible');
      const [all, open] = [usagesOf(connected), usagesOf(eligible)];
      return {
        pool: members[0].NodePool,
        datacenter: members[0].Datacenter,
        count: members.length,
        eligible: eligible.length,
        usage: all && { CPU: added(all, 'CPU'), Memory: added(all, 'Memory') },
        free: open && { CPU: freeOf(open, 'CPU'), Memory: freeOf(open, 'Memory') },
      };
    })
    .toSorted((a, b) => a.pool.localeCompare(b.pool) || a.datacenter.localeCompare(b.datacenter));
}

function added(nodes: readonly CurrentUsage[], resource: Resource): Usage {
  const usages = nodes.map((node) => node[resource]);
  const used = usages.flatMap(({ Used }) => Used ?? []);
  return {
    Used: used.length === 0 ? null : sum(used),
    Reserved: sum(usages.map(({ Reserved }) => Reserved)),
    Total: sum(usages.map(({ Total }) => Total ?? 0)),
  };
}

const freeOf = (nodes: readonly CurrentUsage[], resource: Resource): number =>
  sum(nodes.map(({ [resource]: { Total, Reserved } }) => Math.max(0, (Total ?? 0) - Reserved)));
