import type { RunProgram } from '../host/run-program.js';

/** A network interface. */
export interface Link {
  readonly index: number;
  readonly name: string;
  /** Such as `bridge` or `veth`; empty for hardware and loopback. */
  readonly kind: string;
  readonly mac: string;
  readonly alias: string;
  readonly isUp: boolean;
  /** The bridge that it is a port of; empty if none. */
  readonly master: string;
  readonly isHairpin: boolean;
  /** IPv4 addresses, without the length of the prefix. */
  readonly addresses: readonly string[];
}

/** An interface, as `ip -j -d address` shows it. */
interface ShownLink {
  readonly ifindex: number;
  readonly ifname: string;
  readonly address?: string;
  readonly ifalias?: string;
  readonly flags?: readonly string[];
  readonly master?: string;
  readonly linkinfo?: { readonly info_kind?: string; readonly info_slave_data?: { readonly hairpin?: boolean } };
  readonly addr_info?: readonly { readonly family?: string; readonly local?: string }[];
}

/** @param namespace - name of a namespace of `ip netns`; default: the node's */
export async function readLinks(run: RunProgram, namespace?: string): Promise<readonly Link[]> {
  const inside = namespace === undefined ? [] : ['-n', namespace];
  return (await ipList<ShownLink>(run, [...inside, '-d', 'address', 'show'])).map((link) => ({
    index: link.ifindex,
    name: link.ifname,
    kind: link.linkinfo?.info_kind ?? '',
    mac: link.address ?? '',
    alias: link.ifalias ?? '',
    isUp: link.flags?.includes('UP') === true,
    master: link.master ?? '',
    isHairpin: link.linkinfo?.info_slave_data?.hairpin === true,
    addresses: (link.addr_info ?? []).flatMap(({ family, local = '' }) => (family === 'inet' ? [local] : [])),
  }));
}

/** `ip -j` prints nothing instead of an empty list, and empty objects for what a filter leaves out. */
export async function ipList<Item extends object>(run: RunProgram, args: readonly string[]): Promise<readonly Item[]> {
  const text = await run('ip', ['-j', ...args]);
  return text.trim() === '' ? [] : (JSON.parse(text) as readonly Item[]).filter((item) => Object.keys(item).length > 0);
}
