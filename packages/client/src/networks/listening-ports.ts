import type { AllocatedPort } from '@steppe/domain';
import type { RunProgram } from '../host/run-program.js';

export const TCP_LISTEN = '0A';
/** States of sockets that accept connections or packets from anywhere. */
const OPEN_STATES: Readonly<Record<string, string>> = { tcp: TCP_LISTEN, udp: '07' };
const EVERYWHERE = /^0+$/;

/** A socket of a program on the node. */
interface Socket {
  readonly port: number;
  /** Hexadecimal, as the kernel shows it; zeros for all addresses. */
  readonly address: string;
  readonly inode: string;
}

/**
 * The first of these ports that a host process uses. Forwarding it would cut off that process, because DNAT applies
 * before local delivery.
 */
export async function findPortInUse(
  ports: readonly AllocatedPort[],
  run: RunProgram,
): Promise<AllocatedPort | undefined> {
  if (ports.length === 0) return undefined;
  const sockets = await readOpenSockets(run);
  return ports.find(({ value, hostIp }) => {
    const wanted = hostIp === '' ? '' : hexOf(hostIp);
    return sockets.some(
      ({ port, address }) => port === value && (wanted === '' || EVERYWHERE.test(address) || address === wanted),
    );
  });
}

/** The TCP and UDP sockets of the node that accept connections or packets from anywhere. */
export async function readOpenSockets(run: RunProgram): Promise<readonly Socket[]> {
  const tables = await Promise.all(
    ['tcp', 'tcp6', 'udp', 'udp6'].map(async (name) =>
      // A kernel without IPv6 has only two of the tables.
      openSockets(await run('cat', [`/proc/net/${name}`]).catch(() => ''), OPEN_STATES[name.slice(0, 3)] ?? ''),
    ),
  );
  return tables.flat();
}

/** Parses the rows of a table in `/proc/net` that have this state. */
export function openSockets(table: string, state: string): readonly Socket[] {
  return table.split('\n').flatMap((line) => {
    const [, local = '', , current, ...rest] = line.trim().split(/\s+/);
    const [address = '', port = ''] = local.split(':');
    return current === state ? [{ address, port: Number.parseInt(port, 16), inode: rest[5] ?? '' }] : [];
  });
}

/** The kernel prints IPv4 addresses in host byte order, which is assumed to be little-endian. */
const hexOf = (address: string): string =>
  address
    .split('.')
    .toReversed()
    .map((part) => Number(part).toString(16).padStart(2, '0').toUpperCase())
    .join('');
