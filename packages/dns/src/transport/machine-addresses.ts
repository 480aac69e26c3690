import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

/** The addresses of this machine, in the form that sockets bind to. */
export function readMachineAddresses(): readonly string[] {
  const listed = Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, scopeid = 0 }) => (scopeid === 0 ? address : `${address}%${name}`)),
  );
  return [...new Set([...listed, ...readLocalRoutes()])];
}

/** Node.js omits interfaces without a carrier, such as a bridge before its first container. Linux routes their IPv4 addresses. */
function readLocalRoutes(): readonly string[] {
  try {
    return readFileSync('/proc/net/fib_trie', 'latin1')
      .split('|-- ')
      .filter((leaf) => leaf.includes('/32 host LOCAL'))
      .map((leaf) => leaf.slice(0, leaf.indexOf('\n')));
  } catch {
    return [];
  }
}
