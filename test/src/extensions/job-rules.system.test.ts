import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createExtendedCluster } from './extended-cluster.js';

const cluster = createExtendedCluster({
  examples: { 'registry-policy': 'registries = ["registry.internal"]', 'place-by-price': 'highest_price = 8' },
  withAcls: true,
});
const server = cluster.agent('server');
beforeAll(() => cluster.start());
afterAll(() => cluster.stop());

const REFUSAL = 'admission rule "registry-policy": image nginx:1 is not from registry.internal';

/** A job that no node can run, so that nothing is pulled. */
function jobFile(image: string): string {
  const path = join(cluster.directory, 'web.hcl');
  const task = `task "main" {\n driver = "docker"\n config { image = "${image}" }\n }`;
  writeFileSync(path, `job "web" {\n datacenters = ["nowhere"]\n group "app" {\n ${task}\n }\n}`);
  return path;
}

test.each(['server', 'worker'] as const)('a job from another registry is refused through the %s', async (via) => {
  const Tasks = [{ Name: 'main', Driver: 'docker', Config: { image: 'nginx:1' } }];
  const body = { Job: { ID: 'web', TaskGroups: [{ Name: 'app', Tasks }] } };
  expect(await cluster.agent(via).request('/v1/jobs', { method: 'PUT', body })).toMatchObject({
    status: 400,
    text: expect.stringContaining(REFUSAL),
  });
});

test.each(['job validate', 'job plan', 'job run'])('%s prints the refusal', async (command) => {
  const { code, text } = await server.command(command, jobFile('nginx:1'));
  expect([code === 0, text]).toEqual([false, expect.stringContaining(REFUSAL)]);
});

test('an admitted job is changed once, and the command prints the warning', async () => {
  const file = jobFile('registry.internal/web:latest');
  for (let run = 0; run < 2; run += 1) {
    const { code, text } = await server.command('job run', '-detach', file);
    expect([code, text]).toEqual([0, expect.stringContaining('image registry.internal/web:latest is not pinned')]);
  }
  expect(await server.json('/v1/job/web')).toMatchObject({ Version: 0, Meta: { policy: 'registries' } });
});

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
