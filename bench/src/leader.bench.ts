// Measures three servers that store the state of a region together, with default settings: writes per second, and the time from
// the death of the leader's machine until another server has completed a write.
import { HAS_ETCD } from '@steppe/state/testing';
import type { BuiltAgent } from '@steppe/test/kit';
import { createComparedCluster, hasNomad, NO_NOMAD, type Product } from './products.js';
import { agreedLeader, pause, startServers, writeNamespace } from './server-regions.js';
import { budgetCell, median, table } from './statistics.js';

const KILLS = 6;
/** Time after which all members have been connected long enough to change again. */
const SETTLE_MS = 6_000;
const WRITERS = 32;
/** New servers write several times more slowly, until V8 has compiled their code. */
const WARM_UP_MS = 20_000;
const WRITING_MS = 10_000;
const MEDIAN_BUDGET_MS = 5_000;

interface Result {
  readonly writesPerSecond: number;
  readonly takeoversMs: readonly number[];
}

async function measure(product: Product): Promise<Result> {
  const cluster = createComparedCluster(product);
  const servers = await startServers(cluster, 3);
  try {
    await writeAll(servers, WARM_UP_MS);
    const writesPerSecond = await writeAll(servers, WRITING_MS);
    const takeoversMs: number[] = [];
    for (let kill = 0; kill < KILLS; kill += 1) {
      const leader = await agreedLeader(servers);
      // The leader also dies at different times between two signs of life.
      await pause(SETTLE_MS + Math.random() * 1_000);
      await leader.powerOff();
      const begun = performance.now();
      const writes = servers
        .filter((server) => server !== leader)
        .map((server) => writeNamespace(server, 'bench', kill));
      await Promise.race(writes);
      takeoversMs.push(performance.now() - begun);
      await Promise.all(writes);
      await leader.start();
    }
    return { writesPerSecond, takeoversMs };
  } finally {
    await cluster.stop();
  }
}

/** @returns the number of writes per second that all servers acknowledge together */
async function writeAll(servers: readonly BuiltAgent[], durationMs: number): Promise<number> {
  const begun = performance.now();
  let written = 0;
  await Promise.all(
    Array.from({ length: WRITERS }, async (_, i) => {
      const server = servers[i % servers.length] as BuiltAgent;
      while (performance.now() - begun < durationMs) {
        await writeNamespace(server, `bench-${i}`, written);
        written += 1;
      }
    }),
  );
  return (written / (performance.now() - begun)) * 1_000;
}

export async function run(): Promise<string> {
  if (!HAS_ETCD) return 'Not measured: `etcd` is not installed on this machine.';

  const steppe = await measure('Steppe');
  const nomad = hasNomad ? await measure('Nomad') : undefined;
  const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
  const row = (name: string, of: (result: Result) => string, budget = '–'): string[] => [
    name,
    of(steppe),
    nomad === undefined ? '–' : of(nomad),
    budget,
  ];
  const medianMs = median(steppe.takeoversMs);
  const rows = [
    row(`namespaces written per second by ${WRITERS} writers`, ({ writesPerSecond }) => writesPerSecond.toFixed(0)),
    row(
      `time until the next leader has written, median of ${KILLS}`,
      ({ takeoversMs }) => seconds(median(takeoversMs)),
      budgetCell(`< ${MEDIAN_BUDGET_MS / 1_000} s`, medianMs < MEDIAN_BUDGET_MS),
    ),
    row('the same, slowest', ({ takeoversMs }) => seconds(Math.max(...takeoversMs))),
  ];
  const method = `The writers keep their connections, and are counted for ${WRITING_MS / 1_000} s after a warm-up of ${WARM_UP_MS / 1_000} s.`;
  return [method, table(['three servers', 'Steppe', 'Nomad', 'budget'], rows), ...(hasNomad ? [] : [NO_NOMAD])].join(
    '\n\n',
  );
}
