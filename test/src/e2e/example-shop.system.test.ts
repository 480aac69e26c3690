// @needs real-time
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, killProcessesIn, ownLoopbackHost, Program } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { getJson, request } from '../kit/requests.js';

interface Instance {
  readonly Address: string;
  readonly Port: number;
  readonly AllocID: string;
}
interface Allocation {
  readonly NodeName: string;
  readonly TaskGroup: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<Record<string, { readonly Events: readonly { readonly Type: string }[] }>>;
}

const host = ownLoopbackHost();
const api = `http://${host}:4646`;
const directory = createTempDirectory();
let shop: Program;
let url: string;

beforeAll(async () => {
  const start = fileURLToPath(new URL('../../../examples/shop/start.mjs', import.meta.url));
  shop = new Program(start, [`--bind=${host}`], { environment: { TMPDIR: directory } });
  await shop.waitFor('Ctrl-C stops it');
  url = /is open: (\S+)/.exec(shop.output)?.[1] ?? '';
});
afterAll(async () => {
  shop.kill('SIGTERM');
  await shop.exit;
  killProcessesIn(directory);
});

const instances = (service: string): Promise<readonly Instance[]> => getJson(`${api}/v1/service/${service}`);
const running = async (): Promise<readonly Allocation[]> =>
  (await getJson<readonly Allocation[]>(`${api}/v1/job/shop/allocations`)).filter(
    ({ ClientStatus }) => ClientStatus === 'running',
  );

/** Time that a customer looks at a page, in milliseconds. */
const LOOK_MS = 80;

/** Customers who look at the shop and buy something all the time. */
class Customers {
  readonly failures: { readonly atMs: number; readonly reason: string }[] = [];
  served = 0;
  bought = 0;
  readonly #end = new AbortController();
  readonly #all = [this.#visit(), this.#visit()];

  async leave(): Promise<void> {
    this.#end.abort();
    await Promise.all(this.#all);
  }

  /** Resolves when so many more requests have succeeded. */
  async areServed(more: number): Promise<void> {
    const goal = this.served + more;
    await eventually(() => expect(this.served).toBeGreaterThanOrEqual(goal));
  }

  async #visit(): Promise<void> {
    for (let n = 0; !this.#end.signal.aborted; n += 1) {
      const atMs = performance.now();
      const buys = n % 10 === 0 && this.bought < 400;
      const reason = await (buys ? request(`${url}buy/apples`, { method: 'POST' }) : request(url)).then(
        ({ status, text }) => (status === 200 && text.includes('Sold by shop.web') ? undefined : `${status} ${text}`),
        String,
      );
      if (reason !== undefined) this.failures.push({ atMs, reason });
      else this.served += 1;
      if (reason === undefined && buys) this.bought += 1;
      await pause(LOOK_MS);
    }
  }
}

test('the shop stays open while a node dies and while its password changes', async () => {
  const customers = new Customers();
  await customers.areServed(20);
  expect(customers.failures).toEqual([]);

  const { NodeName: name = '' } = (await running()).find(({ NodeName }) => NodeName !== 'worker-1') ?? {};
  const before = await proxied();
  process.kill(Number(new RegExp(`${name}, process (\\d+)`).exec(shop.output)?.[1]), 'SIGKILL');
  killProcessesIn(join(directory, readdirSync(directory)[0] ?? '', name));
  await eventually(async () => {
    const now = await proxied();
    expect(now).toHaveLength(2);
    expect(now).not.toEqual(before);
  });
  const renewedMs = performance.now();
  await customers.areServed(50);

  const [database] = await instances('shop-database');
  const login = async (password: string): Promise<number> => {
    const headers = { Authorization: `Bearer ${password}` };
    return (await fetch(`http://${database?.Address}:${database?.Port}/`, { headers })).status;
  };
  for (const password of ['second', 'third']) {
    const signals = await signalsOfTasks();
    await request(`${api}/v1/var/nomad/jobs/shop`, {
      method: 'PUT',
      body: { Path: 'nomad/jobs/shop', Items: { password } },
    });
    await eventually(async () => {
      const now = await signalsOfTasks();
      expect(now.filter((count, i) => count > (signals[i] ?? 0))).toHaveLength(3);
      expect(await login(password)).toBe(200);
    });
    await customers.areServed(50);
  }
  // All instances have learned the new passwords, because the database has forgotten the first one.
  expect(await login('second')).toBe(200);
  await customers.leave();
  expect(customers.failures.filter(({ atMs }) => atMs > renewedMs)).toEqual([]);

  const { apples = 0 } = await stock();
  expect(1_000 - apples).toBeGreaterThanOrEqual(customers.bought);
  expect(1_000 - apples).toBeLessThanOrEqual(customers.bought + customers.failures.length);

  shop.kill('SIGINT');
  expect(await shop.exit).toBe(0);
  expect(readdirSync(directory)).toEqual([]);

  async function stock(): Promise<{ readonly apples?: number }> {
    const headers = { Authorization: 'Bearer third' };
    const reply = await fetch(`http://${database?.Address}:${database?.Port}/`, { headers });
    return (await reply.json()) as { readonly apples?: number };
  }
});

/** The list of the proxy. */
const proxied = (): Promise<readonly string[]> => getJson(`${url}-/instances`);

/** How often each task of the shop has been told about new settings. */
async function signalsOfTasks(): Promise<readonly number[]> {
  return (await running()).map(
    ({ TaskStates }) =>
      Object.values(TaskStates).flatMap(({ Events }) => Events.filter(({ Type }) => Type === 'Signaling')).length,
  );
}
