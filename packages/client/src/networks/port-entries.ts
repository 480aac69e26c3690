import type { AllocatedPort } from '@steppe/domain';

/** A group on a bridge. */
export interface ForwardedGroup {
  readonly address: string;
  readonly ports: readonly AllocatedPort[];
  /** Stored with its entries if its address does not identify it; otherwise empty. */
  readonly owner: string;
}

/** A forwarded port. */
export interface PortEntry {
  readonly protocol: string;
  /** Empty for every address of the node. */
  readonly hostIp: string;
  readonly hostPort: number;
  readonly address: string;
  readonly port: number;
  readonly owner: string;
}

export interface EntryChanges {
  readonly deleted: readonly PortEntry[];
  readonly added: readonly PortEntry[];
  /** Wanted entries whose port is forwarded to another group. */
  readonly refused: readonly PortEntry[];
}

export const entriesOf = ({ address, ports, owner }: ForwardedGroup): readonly PortEntry[] =>
  ports.flatMap(({ value, to, hostIp }) =>
    ['tcp', 'udp'].map((protocol) => ({
      protocol,
      hostIp,
      hostPort: value,
      address,
      port: to > 0 ? to : value,
      owner,
    })),
  );

export const keyOf = ({ protocol, hostIp, hostPort }: PortEntry): string => `${protocol} ${hostIp}:${hostPort}`;

const formatEntry = (entry: PortEntry): string => `${keyOf(entry)} ${entry.address}:${entry.port} ${entry.owner}`;

/**
 * The changes that give these groups their ports and no others. Entries of other groups stay unless they are stale:
 * such a group may belong to another agent, or may not have been restored yet.
 */
export function entryChanges(
  present: readonly PortEntry[],
  groups: readonly ForwardedGroup[],
  isStale: (entry: PortEntry) => boolean,
): EntryChanges {
  const wanted = new Map(groups.flatMap(entriesOf).map((entry) => [formatEntry(entry), entry]));
  const known = new Set(groups.map(({ owner, address }) => owner || address));
  const isDeleted = (entry: PortEntry): boolean =>
    !wanted.has(formatEntry(entry)) && (known.has(entry.owner || entry.address) || isStale(entry));
  const holders = new Map(
    present.filter((entry) => !isDeleted(entry)).map((entry) => [keyOf(entry), formatEntry(entry)]),
  );
  const added: PortEntry[] = [];
  const refused: PortEntry[] = [];
  for (const [text, entry] of wanted) {
    const holder = holders.get(keyOf(entry));
    if (holder === undefined) {
      holders.set(keyOf(entry), text);
      added.push(entry);
    } else if (holder !== text) refused.push(entry);
  }
  return { deleted: present.filter(isDeleted), added, refused };
}
