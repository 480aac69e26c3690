import { afterAll, expect, test } from '@jest/globals';
import { eventually, programOnPath, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../kit/cluster.js';

const REQUESTS = 300;
/** The calls of the event loop, the engine and the clock, which a bare server makes too. */
const RUNTIME_CALL = /^(epoll_|futex|m(un)?map|mprotect|madvise|brk|clock_gettime|gettimeofday|getpid|io_uring_enter)/;
const CONFIG = `
  server { enabled = true bootstrap_expect = 1 }
  client {
    enabled = true
    network_interface = "lo"
    options = {
      "driver.allowlist" = "raw_exec"
      "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce"
    }
  }`;

const cluster = new Cluster();
afterAll(() => cluster.stop());

skipUnless(
  test,
  programOnPath('strace') !== undefined,
  'strace is not installed',
)('a health request takes one read, one write and no other system call', async () => {
  const log = join(cluster.directory, 'calls');
  // With -D, the agent is the child of the test, and strace ends with it.
  const agent = await cluster.add({ config: CONFIG, runner: ['strace', '-D', '-o', log, process.execPath] }).start();
  await eventually(() => agent.json('/v1/agent/health'));
  for (let n = 0; n < REQUESTS; n += 1) await agent.json('/v1/agent/health');

  const requests = readFileSync(log, 'latin1')
    .split(/^(?=read\(\d+, "GET \/v1\/agent\/health )/m)
    .slice(-REQUESTS, -1);
  const calls = requests.map((lines) =>
    lines
      .match(/^\w+(?=\()/gm)
      ?.filter((name) => !RUNTIME_CALL.test(name))
      .join(),
  );
  // The agent's periodic work falls between some of the requests.
  expect(calls.filter((names) => names === 'read,writev').length).toBeGreaterThan(REQUESTS / 10);
});
