import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ownLoopbackHost, removeDirectory } from '@steppe/testing';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { finished, steppe } from './built-agent.js';

const STARTED = '==> Steppe agent started!';
let directory = '';

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'steppe-data-'));
});

afterAll(() => removeDirectory(directory));

function startServer() {
  const config = join(directory, 'server.hcl');
  const host = ownLoopbackHost();
  writeFileSync(
    config,
    `data_dir = "${join(directory, 'data')}"
     advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
     server { enabled = true\n bootstrap_expect = 1 }`,
  );
  return { host, program: steppe('agent', `-config=${config}`, `-bind=${host}`) };
}

test('only one agent at a time uses a data directory, and the next one may start after a crash', async () => {
  const first = startServer();
  await first.program.waitFor(STARTED);
  const { code, text } = await finished(startServer().program);
  expect(code).toBe(1);
  expect(text).toContain(`uses ${join(directory, 'data', 'server')}: stop it, or give each agent its own data_dir`);
  first.program.kill('SIGKILL');
  await first.program.exit;
  const next = startServer();
  await next.program.waitFor(STARTED);
  next.program.kill('SIGINT');
  await next.program.exit;
});

test('a plan names the allocations that registering the job would create', async () => {
  const { host, program } = startServer();
  await program.waitFor(STARTED);
  const job = join(directory, 'sleep.hcl');
  writeFileSync(
    job,
    'job "sleep" {\n group "g" {\n  count = 4\n  task "t" {\n   driver = "raw_exec"\n   config { command = "sleep" }\n  }\n }\n}',
  );
  const { code, text } = await finished(steppe('job', 'plan', `-address=http://${host}:4646`, job));
  expect(text).toContain('+ Task Group: "g" (4 create)');
  expect(text).toContain('WARNING: Failed to place all allocations.');
  expect(code).toBe(1);
  program.kill('SIGINT');
  await program.exit;
});
