import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

const HOSTS_PER_NETWORK = 250;
const MAX_ATTEMPTS = 100;
let current = '';
let hosts = 0;

/**
 * Returns the first three bytes of a loopback network that no other test uses. The choice is random, so that a test file does not
 * meet what an earlier one has left running. Fixed addresses in tests stay outside of 127.100 to 127.239.
 */
export function ownLoopbackNetwork(): string {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const network = `127.${randomInt(100, 240)}.${randomInt(1, 251)}`;
    if (process.platform !== 'linux' || reserve(network)) return network;
  }
  throw new Error('failed to reserve a loopback network');
}

/**
 * Returns an unused loopback address, so that several agents can use the same fixed ports. On macOS it always returns 127.0.0.1,
 * because no other one can be bound there by default.
 */
export function ownLoopbackHost(): string {
  if (process.platform === 'darwin') return '127.0.0.1';
  const index = hosts % HOSTS_PER_NETWORK;
  if (index === 0) current = ownLoopbackNetwork();
  hosts += 1;
  return `${current}.${1 + index}`;
}

/** An abstract socket is the lock, because the kernel releases it when the process ends. */
function reserve(network: string): boolean {
  const lock = createServer()
    .listen({ path: `\0steppe-test-${network}`, exclusive: true })
    .unref();
  if (!lock.listening) lock.once('error', () => undefined);
  return lock.listening;
}
