// Measures the CPU time of programs that read lists with the API client, compared with calls of `fetch` and `JSON.parse`.
import { ApiClient } from '@steppe/api';
import { createClient } from '@steppe/api/node';
import { startBareServer } from './start-bare-server.js';
import { median, table } from './statistics.js';

const ROUNDS = 7;
const REQUESTS = 1_000;
const ROWS = [1, 100];

/** About as large as a row of the API's lists. */
const ROW = { ID: 'web', Name: 'web', Namespace: 'default', Status: 'running', Meta: { text: 'x'.repeat(300) } };

/** CPU time of one read in this process, microseconds. */
async function costUs(read: () => Promise<unknown>): Promise<number> {
  const before = process.cpuUsage();
  for (let count = 0; count < REQUESTS; count += 1) await read();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / REQUESTS;
}

async function row(rows: number): Promise<readonly string[]> {
  const body = JSON.stringify(Array.from({ length: rows }, () => ROW));
  const server = await startBareServer({ replies: { '/v1/jobs': { body, headers: { 'X-Nomad-Index': '7' } } } });
  const address = server.url;
  const [client, nodeClient] = [new ApiClient({ address }), createClient({ address }, {})];
  const reads = [
    async () => JSON.parse(await (await fetch(`${address}/v1/jobs`)).text()) as unknown,
    () => client.get('/v1/jobs'),
    () => nodeClient.get('/v1/jobs'),
  ];
  const costs: number[][] = reads.map(() => []);
  // In turn, so that other load affects all in the same way. The first round warms up.
  for (let round = 0; round <= ROUNDS; round += 1) {
    for (const [index, read] of reads.entries()) {
      const cost = await costUs(read);
      if (round > 0) costs[index]?.push(cost);
    }
  }
  server.stop();
  const [bare = 0, ...ours] = costs.map(median);
  return [`${rows}`, `${bare.toFixed(0)} µs`, ...ours.map((cost) => `${(cost / bare).toFixed(2)} ×`)];
}

export async function run(): Promise<string> {
  const rows: (readonly string[])[] = [];
  for (const count of ROWS) rows.push(await row(count));
  return table(
    ['rows in the reply', '`fetch` and `JSON.parse`', '`ApiClient`', '`createClient` of `@steppe/api/node`'],
    rows,
  );
}
