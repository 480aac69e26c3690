// Traefik orders every missing certificate again at each change of its configuration. So a second one does nothing but
// order, and knows a host only for the moment of its order.
import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { retry } from '@steppe/runtime/internal';
import { randomUUID } from 'node:crypto';
import { ORDERS_FILE, PRIVATE_PORT, READY_HOST } from '../layout.js';
import { hostRule } from '../routes.js';
import { writeState } from './state-file.js';

/** @param mark - a host for which the issuer answers once it has read the file */
export function writeOrders(hosts: readonly string[], mark = READY_HOST): void {
  const router = (host: string): object => ({ rule: hostRule(host), service: 'ping@internal' });
  const orders = hosts.map((host, at) => [`order-${at}`, { ...router(host), tls: { certResolver: 'acme' } }] as const);
  writeState(ORDERS_FILE, { http: { routers: { mark: router(mark), ...Object.fromEntries(orders) } } });
}

/** The challenges of the authority pass through the proxy. */
export async function awaitIssuer(port: number, clock: Clock): Promise<void> {
  await awaitHost({ port: PRIVATE_PORT }, READY_HOST, clock);
  await awaitHost({ port }, READY_HOST, clock);
}

export async function placeOrders(hosts: readonly string[], port: number, clock: Clock): Promise<void> {
  const mark = `${randomUUID()}.invalid`;
  writeOrders(hosts, mark);
  await awaitHost({ port }, mark, clock).finally(() => writeOrders([]));
}

/** Waits up to about two minutes for the status 200. */
export const awaitHost = (
  place: { readonly port: number } | { readonly socketPath: string },
  host: string,
  clock: Clock,
): Promise<void> =>
  retry({ clock, backoff: { baseMs: 20, maxMs: 200 }, maxAttempts: 600 }, async () => {
    const { status } = await httpRequest(
      { host: '127.0.0.1', ...place, path: '/v1/services', headers: { host } },
      { clock, timeoutMs: 5_000, maxBytes: 1_024, reason: () => new Error('the request has timed out') },
    );
    if (status !== 200)
      throw new Error(`Traefik has not read its configuration, and answers with the status ${status}`);
  });
