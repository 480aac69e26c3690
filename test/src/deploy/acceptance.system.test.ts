// @needs real-time
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, skipUnless, writeFiles } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ADDRESSES, PageReader } from '../docs/page-reader.js';
import { TestHosts, whyNoHosts } from '../docs/test-hosts.js';
import { writeExpressProject, writeExpressSource } from '../kit/express-project.js';

const hosts = new TestHosts();
const reader = new PageReader(hosts);
const project = createTempDirectory();
/** With `env`, the reader does not repeat a command that fails. */
const steppe = (host: string, line: string): Promise<string> => reader.on(host, `env steppe ${line}`);
/** The build needs the real npm, and not its stand-in. */
const DEPLOY = 'env PATH="${PATH#*:}" steppe deploy';

/** Acts as a proxy that polls for healthy instances, and keeps the last ones during an election. It never retries, and always has requests open. */
const LOAD = `
  import { existsSync, writeFileSync } from 'node:fs';
  import { setTimeout as pause } from 'node:timers/promises';
  const [directory, path] = process.argv.slice(2);
  const headers = { 'X-Nomad-Token': process.env.TOKEN };
  const discover = async () => (await fetch('https://10.0.0.12:4646/v1/service/shop?healthy=true', { headers })).json();
  const outcomes = new Set();
  let instances = await discover();
  let turn = 0;
  const request = async () => {
    const { Address, Port } = instances[(turn += 1) % instances.length];
    return (await fetch('http://' + Address + ':' + Port + path)).text();
  };
  const repeat = async (step) => {
    do await step(); while (!existsSync(directory + '/stop'));
  };
  const send = async () => outcomes.add(await request().catch((error) => pause(50, String(error.cause ?? error))));
  await send();
  writeFileSync(directory + '/started', '');
  await Promise.all([repeat(async () => (instances = await pause(500).then(discover).catch(() => instances))), ...[1, 2, 3, 4].map(() => repeat(send))]);
  console.log(JSON.stringify([...outcomes]));`;

/** @returns the distinct answers and errors */
async function underLoad(path: string, work: () => Promise<void>): Promise<unknown> {
  const directory = writeFiles(createTempDirectory(), { 'load.mjs': LOAD });
  const environment = 'NODE_EXTRA_CA_CERTS=/run/shared/ca.pem TOKEN=$(cat /run/shared/management.token)';
  const load = reader.on('workstation', `env ${environment} node ${directory}/load.mjs ${directory} '${path}'`);
  try {
    await Promise.race([load, eventually(() => expect(existsSync(join(directory, 'started'))).toBe(true))]);
    await work();
  } finally {
    writeFiles(directory, { stop: '' });
  }
  return JSON.parse(await load);
}

async function joinClient(name: string, server: string): Promise<void> {
  await steppe(name, `join -no-start ${server} CLIENT_TOKEN`);
  // Hosts share the cgroups of the real machine.
  const edit = `s/^client {/&\\n  cgroup_parent = "deploy-${randomUUID()}"/`;
  await reader.on(name, `sed -i '${edit}' /etc/steppe/worker.hcl; steppe start`);
  await eventually(async () =>
    expect(await steppe('workstation', 'node status')).toMatch(new RegExp(`${name} .* ready`)),
  );
}

const reason = whyNoHosts();

skipUnless(
  describe,
  reason === undefined,
  reason ?? '',
)('an Express app on a cluster from init and join', () => {
  beforeAll(async () => {
    writeExpressProject(project);
    writeFiles(project, { '.env': 'PASSWORD=open-sesame' });
    await hosts.create(ADDRESSES);
    await reader.on('server and workstation', 'ln -s /run/shared/server/main.mjs /usr/local/bin/steppe');
    await reader.on('client', 'ln -s /run/shared/worker/main.mjs /usr/local/bin/steppe');
    await steppe('server-1', 'init');
    await reader.on('server-1', 'cp /etc/steppe/server-keys/{ca.pem,management.token} /run/shared');
    await steppe('server-2 and server-3', 'join 10.0.0.11 SERVER_TOKEN');
    await eventually(async () =>
      expect((await steppe('server-1', 'operator raft list-peers')).match(/ true /g)).toHaveLength(3),
    );
    await steppe('server-1', 'connection export -management /run/shared/connection.json');
    await steppe('workstation', `connection import /run/shared/connection.json; cd ${project}`);
    await joinClient('client-1', '10.0.0.11');
  });
  afterAll(() => hosts.remove());

  test('is deployed with one command, which ends with its address', async () => {
    const output = await reader.on('workstation', `${DEPLOY} -env-file=.env -healthy-deadline=4m 2>&1`);
    const url = /running at:\n {2}(http:\S+)\n$/.exec(output)?.[1];
    expect(await reader.on('workstation', `env curl -sS ${url}/version ${url}/hello.txt`)).toBe('onehello');
    const listing = await steppe('workstation', `alloc exec -job shop sh -c 'id -un; ls -A . node_modules'`);
    expect(listing).toMatch(/^nobody\n[^]*\nexpress\n/);
    expect(listing).not.toMatch(/\.env|esbuild/);
  });

  test('is updated under load without a failed request', async () => {
    writeExpressSource(project, 'two');
    const outcomes = await underLoad('/version?delay=100', async () => {
      const output = await reader.on('workstation', `${DEPLOY} -address=https://10.0.0.11:4646`);
      expect(output).toMatch(/Skipping dependencies.*\nUploading app[^]*Version 1 is deployed/);
      await eventually(async () => expect(await steppe('workstation', 'job allocs shop')).toMatch(/stop +complete/));
    });
    expect(outcomes).toEqual(['one', 'two']);
  });

  test('is reverted after a broken release, whose error is shown', async () => {
    writeExpressSource(project, 'three', `throw new Error('the database is missing');`);
    const outcomes = await underLoad('/version?delay=100', async () => {
      const output = await reader.refused('workstation', DEPLOY);
      expect(output).toMatch(/stderr \| Error: the database is missing\n.*src\/server\.ts:2/);
      expect(output).toContain('The deployment of version 2 failed. The job was reverted to version 1.');
    });
    expect(outcomes).toEqual(['two']);
  });

  test('shows its hot function in a profile', async () => {
    await underLoad('/price', async () => {
      expect(await steppe('workstation', 'profile cpu -job shop -seconds=3')).toMatch(/priceBasket.*server\.ts/);
    });
  });

  test('moves to a new node after the server that took the upload is lost', async () => {
    await joinClient('client-2', '10.0.0.12');
    await reader.on('server-1', 'systemctl poweroff');
    const node = /^(\w+) .* client-1 /m.exec(await reader.on('workstation', 'steppe node status'))?.[1];
    await reader.on('workstation', `steppe node drain -enable -yes -detach ${node}`);
    await eventually(async () => {
      const address = /10\.0\.0\.22:\d+/.exec(await steppe('workstation', 'service info -healthy shop'))?.[0];
      expect(address).toBeDefined();
      expect(await reader.on('workstation', `env curl -sS ${address}/version ${address}/env`)).toMatch(
        /^two.*open-sesame/,
      );
    });
  });
});
