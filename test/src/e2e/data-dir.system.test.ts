import { afterEach, expect, test } from '@jest/globals';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';
import { finished } from '../kit/programs.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

/** All these servers have the same data directory. */
const addServer = () => cluster.add({ name: 'data', config: 'server { enabled = true bootstrap_expect = 1 }' });

test('only one agent at a time uses a data directory, and the next one may start after a crash', async () => {
  const first = await addServer().start();
  const { code, text } = await finished(addServer().spawn());
  expect(code).toBe(1);
  expect(text).toContain(`uses ${join(first.dataDir, 'server')}: stop it, or give each agent its own data_dir`);
  await first.stop('SIGKILL');
  await addServer().start();
});

test('a plan names the allocations that registering the job would create', async () => {
  const server = await addServer().start();
  const job = cluster.write(
    'sleep.hcl',
    'job "sleep" {\n group "g" {\n  count = 4\n  task "t" {\n   driver = "raw_exec"\n   config { command = "sleep" }\n  }\n }\n}',
  );
  const { code, text } = await server.command('job plan', job);
  expect(text).toContain('+ Task Group: "g" (4 create)');
  expect(text).toContain('WARNING: Failed to place all allocations.');
  expect(code).toBe(1);
});
