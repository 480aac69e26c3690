import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createExtendedCluster } from './extended-cluster.js';

const cluster = createExtendedCluster({ examples: { 'place-by-price': 'highest_price = 8' } });
const server = cluster.agent('server');
beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

const jobWith = (budget: number): string => `job "report" {
  type = "batch"
  meta { budget = "${budget}" }
  group "main" {
    task "main" {
      driver = "raw_exec"
      config { command = "true" }
    }
  }
}`;

test('a job is placed only within its budget, also after a restart, and its allocation shows the score', async () => {
  const file = join(cluster.directory, 'report.hcl');
  writeFileSync(file, jobWith(3));
  const refusal = 'Constraint "rule price: over budget": 1 nodes excluded by filter';
  expect((await server.command('job plan', file)).text).toContain(refusal);
  expect((await server.command('job run', file)).text).toContain(refusal);

  await server.restart();
  // A node without a price has the highest.
  writeFileSync(file, jobWith(8));
  await eventually(async () => expect((await server.command('job run', '-detach', file)).code).toBe(0));
  let id = '';
  await eventually(async () => {
    const allocations = await server.json<readonly { readonly ID: string }[]>('/v1/job/report/allocations');
    expect(allocations).toHaveLength(1);
    id = allocations[0]?.ID ?? '';
  });
  expect((await server.command('alloc status', '-verbose', id)).text).toMatch(/ price +final score\n.* -1 /);
  expect(server.program.output).not.toContain('scheduling on the main thread');
});
