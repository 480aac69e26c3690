import { afterEach, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, skipUnless, type Program } from '@steppe/testing';
import { execFile, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster, startBuiltAgent } from '../kit/cluster.js';
import { finished, steppe, steppePath } from '../kit/programs.js';

const HAS_CURL = spawnSync('curl', ['--version']).status === 0;
const MISLEADING = /\[ERROR\]|failed to dequeue|is not registered/;

const cluster = new Cluster();
afterEach(() => cluster.stop());

const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));

const secured = (certificate: string): string =>
  `acl { enabled = true }
   tls {
     http = true
     rpc = true
     verify_server_hostname = true
     ca_file = "${fixture('ca')}"
     cert_file = "${fixture(certificate)}"
     key_file = "${fixture(`${certificate}-key`)}"
   }`;

const misleadingLines = ({ output }: Program): readonly string[] =>
  output.split('\n').filter((line) => MISLEADING.test(line));

const suggested = ({ stdout }: Program, command: string): readonly string[] =>
  stdout.split('\n').filter((line) => line.startsWith(`    ${command} `));

/** Runs a script in a shell in which the user has pasted the variables of the banner. */
async function shell(program: Program, script: string, token = ''): Promise<string> {
  const env = { PATH: process.env['PATH'], HOME: cluster.directory, NOMAD_TOKEN: token };
  const lines = [
    `steppe() { "${process.execPath}" "${steppePath}" "$@"; }`,
    ...suggested(program, 'export'),
    script,
  ].join('\n');
  return (await promisify(execFile)('sh', ['-ec', lines], { env })).stdout;
}

async function expectBannerToWork(program: Program, token = ''): Promise<void> {
  const [health, status, monitor] = suggested(program, 'curl');
  await eventually(() => shell(program, `${health} --fail`, token));
  await eventually(() => shell(program, `${status} --fail`, token));
  // The log has no end, so only the head of the response is requested.
  await eventually(() => shell(program, `${monitor} --fail --head`, token));
}

skipUnless(
  test,
  HAS_CURL,
  'curl is not installed',
)('a development agent starts and stops without an error', async () => {
  const { program, url } = await startBuiltAgent('-node=laptop');
  try {
    await expectBannerToWork(program);
    await eventually(async () => {
      expect((await finished(steppe('status', `-address=${url}`, 'laptop'))).text).toMatch(/^Status += ready$/m);
    });
  } finally {
    program.kill('SIGINT');
    await program.exit;
  }
  expect(misleadingLines(program)).toEqual([]);
});

skipUnless(
  test,
  HAS_CURL && HAS_ETCD,
  'curl or etcd is not installed',
)('a secure region starts one agent after another, changes its leader and stops without an error', async () => {
  const hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()];
  const all: BuiltAgent[] = [];
  const started = async (starting: Promise<BuiltAgent>): Promise<BuiltAgent> => {
    const agent = await starting;
    all.push(agent);
    return agent;
  };
  const server = (index: number): Promise<BuiltAgent> =>
    started(
      cluster
        .addServer({
          name: `server-${index}`,
          host: hosts[index] ?? '',
          seeds: hosts,
          region: 'global',
          server: 'bootstrap_expect = 3 raft_multiplier = 2',
          config: secured('server-global'),
        })
        .start(),
    );
  const worker = (name: string): Promise<BuiltAgent> =>
    started(
      cluster
        .add({
          name,
          app: 'worker',
          config: `enable_debug = true\nclient { servers = ${JSON.stringify(hosts)} }\n${secured('client')}`,
        })
        .start(),
    );

  const early = await worker('early');
  const first = await server(0);
  await first.program.waitFor('no other server answers yet');
  expect(first.program.output).not.toContain('joined the pool');
  const servers = [first, await server(1), await server(2)];
  const token = randomUUID();
  const bootstrap = 'steppe acl token self || echo "$NOMAD_TOKEN" | steppe acl bootstrap -';
  await eventually(() => shell(first.program, `${suggested(first.program, 'curl')[0]} --fail`));
  await eventually(() => shell(first.program, bootstrap, token));
  const late = await worker('late');
  for (const { program } of [first, early]) await expectBannerToWork(program, token);
  await eventually(() => shell(early.program, 'steppe node meta read -node-id=late', token));

  const leader = servers.findLast(({ program }) => program.output.includes('leadership acquired')) ?? first;
  await leader.stop();
  const restarted = await server(servers.indexOf(leader));
  await expectBannerToWork(restarted.program, token);
  await late.stop();
  for (const agent of cluster.running) await agent.stop();
  expect(all.flatMap(({ program }) => misleadingLines(program))).toEqual([]);
});
