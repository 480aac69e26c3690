import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import type { Interfaces } from '@steppe/values';

/** The network interfaces of this machine. */
export const machineInterfaces: Interfaces = () => {
  const routed = new Set([readDefaultRoute('/proc/net/route', IPV4), readDefaultRoute('/proc/net/ipv6_route', IPV6)]);
  return Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    (addresses ?? []).map(({ address, internal, cidr }) => ({
      interface: name,
      address,
      internal,
      ...(cidr === null ? {} : { prefixLength: Number(cidr.split('/')[1]) }),
      isDefaultRoute: routed.has(name),
    })),
  );
};

/** Columns of a Linux routing table that identify the default route. */
interface Columns {
  /** Columns of the destination and its prefix length; all zeros mean the default route. */
  readonly everywhere: readonly number[];
  readonly metric: number;
  readonly device: number;
  /** Whether the metric is hexadecimal. */
  readonly isHex: boolean;
}

const IPV4: Columns = { everywhere: [1, 7], metric: 6, device: 0, isHex: false };
const IPV6: Columns = { everywhere: [0, 1], metric: 5, device: 9, isHex: true };

/**
 * The interface of the default route with the lowest metric. These files exist only on Linux; other systems prefer no
 * interface.
 */
function readDefaultRoute(file: string, { everywhere, metric, device, isHex }: Columns): string | undefined {
  let table: string;
  try {
    table = readFileSync(file, 'utf8');
  } catch {
    return undefined;
  }
  const metricOf = (row: readonly string[]): number => Number.parseInt(row[metric] ?? '', isHex ? 16 : 10);
  return table
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((row) => row[device] !== 'lo' && everywhere.every((column) => /^0+$/.test(row[column] ?? '')))
    .toSorted((a, b) => metricOf(a) - metricOf(b))[0]?.[device];
}
