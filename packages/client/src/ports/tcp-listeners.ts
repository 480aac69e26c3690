import { PROCESSES } from '@steppe/runtime/internal';
import { createReadStream, existsSync } from 'node:fs';
import { SocketAddress } from 'node:net';
import { openSockets, TCP_LISTEN } from '../networks/listening-ports.js';

export interface Listener {
  readonly host: string;
  readonly port: number;
  readonly inode: string;
}

/** The loopback address at which a listener on all addresses is reached. */
const LOOPBACK: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** The listening TCP sockets in the agent's network namespace; none on systems without `/proc`. */
export async function readListeners(ports: readonly number[]): Promise<readonly Listener[]> {
  const listeners: Listener[] = [];
  for (const path of [`${PROCESSES}/net/tcp`, `${PROCESSES}/net/tcp6`].filter((each) => existsSync(each))) {
    let rest = '';
    for await (const chunk of createReadStream(path, 'latin1')) {
      const text = rest + String(chunk);
      const end = text.lastIndexOf('\n') + 1;
      const sockets = openSockets(text.slice(0, end), TCP_LISTEN);
      // Listeners come first, and a busy node has megabytes of connections after them.
      if (sockets.length === 0) break;
      rest = text.slice(end);
      for (const { address, port, inode } of sockets) {
        if (ports.includes(port)) listeners.push({ host: decodeAddress(address), port, inode });
      }
    }
  }
  return listeners;
}

/**
 * Addresses at which only held sockets can accept a connection, best first. Sharing a port with another program, through
 * `SO_REUSEPORT` or a wildcard address, must not lead to that program.
 */
export function exclusiveAddresses(
  listeners: readonly Listener[],
  held: ReadonlySet<string>,
): readonly Pick<Listener, 'host' | 'port'>[] {
  const foreign = listeners.filter(({ inode }) => !held.has(inode));
  return (
    listeners
      .filter(({ inode }) => held.has(inode))
      // Most listeners on `::` accept IPv4 too, and some nodes have no `::1`.
      .flatMap((own) => (own.host === '::' ? [{ ...own, host: '0.0.0.0' }, own] : [own]))
      .map(({ host, port }) => ({ host: LOOPBACK[host] ?? host, port }))
      .filter(({ host, port }) =>
        foreign.every((other) => other.port !== port || (other.host !== host && !(other.host in LOOPBACK))),
      )
  );
}

/** The kernel prints 32-bit words in host byte order, which is assumed to be little-endian. */
export function decodeAddress(hex: string): string {
  const bytes = Buffer.from(hex.replace(/^0{16}FFFF0000/, ''), 'hex').swap32();
  if (bytes.length === 4) return bytes.join('.');
  const groups = bytes.toString('hex').match(/.{4}/g) ?? [];
  return new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address;
}
