import { readFile, writeFile } from 'node:fs/promises';

const RANGE = '/proc/sys/net/ipv4/ip_local_port_range';
const RESERVED = '/proc/sys/net/ipv4/ip_local_reserved_ports';

/**
 * Keeps the kernel from choosing these ports for sockets that name none, in IPv4 and IPv6. No filter sees that choice.
 * @param before - the result of the previous call; these are given back unless they are still needed
 * @returns the ports that are reserved only for this purpose
 */
export async function reserveSourcePorts(
  ports: readonly number[],
  before: readonly number[],
): Promise<readonly number[]> {
  const [first = 0, last = 0] = (await readFile(RANGE, 'utf8')).trim().split(/\s+/).map(Number);
  const needed = ports.filter((port) => port >= first && port <= last);
  if (needed.length + before.length === 0) return [];
  const present = ((await readFile(RESERVED, 'utf8')).match(/[\d-]+/g) ?? []).flatMap((range) => {
    const [from = 0, to = from] = range.split('-').map(Number);
    return Array.from({ length: to - from + 1 }, (_, i) => from + i);
  });
  const ofOthers = new Set(present.filter((port) => !before.includes(port)));
  const own = needed.filter((port) => !ofOthers.has(port));
  const isDone = own.every((port) => present.includes(port)) && ofOthers.size + own.length === present.length;
  if (!isDone) await writeFile(RESERVED, `${asRanges(new Set([...ofOthers, ...own]))}\n`);
  return own;
}

/** The kernel reads only one page of text. */
function asRanges(ports: ReadonlySet<number>): string {
  const sorted = [...ports].toSorted((a, b) => a - b);
  const ends = sorted.filter((port) => !ports.has(port + 1));
  return sorted
    .filter((port) => !ports.has(port - 1))
    .map((port, i) => `${port}-${ends[i]}`)
    .join();
}
