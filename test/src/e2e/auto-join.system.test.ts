import { afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory, eventually, FakeCloud, MockServer, skipUnless } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { BuiltAgent, LaunchOptions } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, runProgram, steppePath } from '../kit/programs.js';

const NAMESPACE = ['--net', 'sh', '-ec', 'PATH=$PATH:/usr/sbin; ip link set lo up; exec "$@"', 'sh'];
const canIsolate = spawnSync('unshare', [...NAMESPACE, 'true']).status === 0;
/** Holds a network namespace that has only loopback, and relays a port in it to the fake cloud. */
const RELAY = `const net = require('node:net');
net.createServer((from) => require('node:stream').pipeline(from, net.connect(process.argv[2]), from, () => {}))
  .listen(8000, '127.0.0.1', () => console.log('listening'));`;
const HOST = '127.0.0.1:8000';
const SECRET = 'Hunter22Secret';
const AWS = `provider=aws endpoint=http://${HOST} tag_key=role tag_value=server`;
const GCE = `provider=gce endpoint=http://${HOST} tag_value=server`;
const FAILING = [
  `${AWS}s access_key_id=${SECRET}1 secret_access_key=${SECRET}2= session_token=${SECRET}3 sekret=${SECRET}4`,
  `exec=ls /${SECRET}5`,
];
const EXAMPLE = fileURLToPath(new URL('../../../docs/extending/dist/inventory-join.js', import.meta.url));

const clientWith = (entries: readonly string[]): string => `client {
  network_interface = "lo"
  options { "driver.allowlist" = "raw_exec" }
  server_join { retry_join = ${JSON.stringify(entries)} }
}`;

skipUnless(
  describe,
  canIsolate,
  'needs root and namespaces',
)('retry_join', () => {
  const cloud = new FakeCloud();
  let inside: LaunchOptions;
  let cluster: Cluster;
  const run = async (...args: string[]) => (await finished(runProgram(steppePath, args, inside))).text;
  const get = ({ url }: BuiltAgent, path: string) => run('operator', 'api', `-address=${url}`, path);

  beforeAll(async () => {
    const HOME = createTempDirectory();
    const [relay, socketPath] = [join(HOME, 'relay.cjs'), join(HOME, 'cloud.sock')];
    await MockServer.start(
      (request, response) =>
        void text(request).then((body) => {
          const { method = '', url = '', headers } = request;
          const [status, reply] = cloud.answer({ method, url: new URL(url, `http://${HOST}`), headers, body });
          return response.writeHead(status).end(reply);
        }),
      { socketPath },
    );
    writeFileSync(relay, RELAY);
    const holder = runProgram(relay, [socketPath], { runner: ['unshare', ...NAMESPACE, process.execPath] });
    await holder.waitFor('listening');
    // An empty environment, so that no credentials or endpoints of this machine apply.
    const variables = [
      `PATH=${process.env['PATH']}`,
      `HOME=${HOME}`,
      `GCE_METADATA_HOST=${HOST}`,
      `AWS_EC2_METADATA_SERVICE_ENDPOINT=http://${HOST}`,
    ];
    inside = { runner: ['nsenter', `--target=${holder.pid}`, '--net', 'env', '-i', ...variables, process.execPath] };
    cluster = new Cluster({ defaults: { ...inside, config: 'log_level = "trace"' } });
  });
  afterEach(() => cluster.stop());

  test('agents find their servers beside failing entries, and reveal no secret', async () => {
    cloud.servers = [];
    const first = cluster.addServer({ name: 'first' });
    const flags = [...FAILING, GCE].map((entry) => `-retry-join=${entry}`);
    const second = cluster.addServer({ name: 'second', region: 'two', flags });
    const worker = cluster.addWorker({ servers: [], config: clientWith([...FAILING, AWS]) });
    await Promise.all([first, second, worker].map((agent) => agent.start()));
    await Promise.all([second, worker].map(({ program }) => program.waitFor('found no addresses')));
    cloud.servers = [first.host];
    await second.program.waitFor('joined the pool');
    await worker.program.waitFor('node registration complete');

    for (const agent of [second, worker]) {
      const replies = await Promise.all(
        ['self', 'pprof/cmdline', 'diagnostics'].map((path) => get(agent, `/v1/agent/${path}`)),
      );
      await agent.stop();
      expect(replies[0]).toContain('tag_value=servers');
      expect(agent.program.output).toMatch(/unknown key sekret.*AuthFailure/s);
      expect([...replies, agent.program.output].join()).not.toContain(SECRET);
      expect(spawnSync('grep', ['-r', SECRET, agent.dataDir]).status).toBe(1);
    }
  });

  test('a client searches again when its server has moved, with the provider of an extension', async () => {
    const settings = { name: 'moving', server: 'bootstrap_expect = 1\nmin_heartbeat_ttl = "1s"' };
    const [before, after] = [cluster.addServer(settings), cluster.addServer(settings)];
    const entry = `provider=inventory file=${cluster.write('inventory', `${before.host} server`)} rol=a`;
    const module = cluster.write('inventory.mjs', readFileSync(EXAMPLE, 'utf8'));
    const config = `${clientWith([entry])}\nextension "inventory" { module = "${module}" }`;
    await before.start();
    const { program } = await cluster.addWorker({ servers: [], config }).start();
    await program.waitFor('heartbeat accepted');
    expect(program.output).toContain('did you mean role?');
    cluster.write('inventory', `${after.host} server`);
    await before.stop();
    await after.start();
    await program.waitFor(`${after.host}:4647`);
    await eventually(() => expect(program.output.split(`${after.host}:4647`).at(-1)).toContain('heartbeat accepted'));
  });

  test('an unknown provider beside an address is a warning', async () => {
    const first = await cluster.addServer({}).start();
    const { program } = await cluster.addServer({ seeds: [`provider=azure tenant_id=${SECRET}`, first.host] }).start();
    await program.waitFor('the provider is unknown');
    expect(program.output).not.toContain(SECRET);
  });

  test('commands that take addresses refuse an entry, without repeating it', async () => {
    const agent = await cluster.add({ isDev: true, config: 'log_level = "debug"' }).start();
    await agent.program.waitFor('node registration complete');
    const entry = `provider=other key=${SECRET}`;
    const results = [
      await run('server', 'join', `-address=${agent.url}`, entry),
      await run('node', 'config', `-address=${agent.url}`, '-update-servers', entry),
    ];
    for (const result of results) expect(result).toContain('only retry_join takes');
    await agent.program.waitFor('/v1/agent/servers');
    expect(results.join() + agent.program.output).not.toContain(SECRET);
  });

  test('an unknown provider stops the start', async () => {
    const result = await finished(cluster.addServer({ seeds: [`provider=azure tenant_id=${SECRET}`] }).spawn());
    expect(result).toEqual({
      code: 1,
      text: expect.stringContaining('provider=azure is unknown; use aws, gce, or exec='),
    });
    expect(result.text).not.toContain(SECRET);
  });

  test('an entry that is not in a list is refused without its secret', async () => {
    const output = await run(
      'config',
      'validate',
      cluster.write('bad.hcl', `server { retry_join = "exec=a ${SECRET}" }`),
    );
    expect(output).toContain('must be a list of strings, got "exec=a <redacted>"');
  });
});
