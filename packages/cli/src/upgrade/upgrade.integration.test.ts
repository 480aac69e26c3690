import { describe, expect, test } from '@jest/globals';
import { VERSION_HEADER } from '@steppe/domain/internal';
import { SystemClock } from '@steppe/runtime';
import { createProcessHost, initCluster, layoutOf, startMachine, type SetupHost } from '@steppe/setup/internal';
import {
  closedPort,
  createTempDirectory,
  deferCleanup,
  killProcessTrees,
  MockServer,
  ownLoopbackHost,
  skipUnless,
  writeFiles,
} from '@steppe/testing';
import { spawn } from 'node:child_process';
import { appendFileSync, closeSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { CliIo } from '../shared/cli-io.js';
import { createUpgrade } from './upgrade.js';

/** Skips the pauses between two questions about the quorum. */
class ImpatientClock extends SystemClock {
  skippedMs = 0;
  override monotonic() {
    return this.skippedMs;
  }
  override setTimer(ms: number, callback: () => void) {
    if (ms === 1_000) this.skippedMs += 20_000;
    return super.setTimer(ms === 1_000 ? 0 : ms, callback);
  }
}

interface Situation {
  running?: string;
  /** The version after a restart. */
  restarted?: string;
  /** The health of each other server, by the time that has passed. */
  peers?: (elapsedMs: number) => readonly number[];
  /** Servers that only etcd remembers. */
  absent?: readonly string[];
  /** What the new version does when it checks an extension. */
  trial?: string;
  hasLostState?: boolean;
  /** The version of the other servers; by default that of this one. */
  ofPeers?: string;
}

const read = (file: string) => readFileSync(file, 'utf8');
const BROKEN = 'echo "==> no such module" >&2; exit 1';
deferCleanup(() => killProcessTrees(({ parent, args }) => parent === process.pid && args.join(' ') === 'sleep 604'));

/** A server from `init`. Its process only sleeps, and its API and its peers are scripted. */
async function createMachine({
  running = '0.6.0',
  restarted = '0.7.0',
  peers,
  absent = [],
  trial,
  hasLostState,
  ofPeers,
}: Situation = {}) {
  const [dir, address, clock] = [createTempDirectory(), ownLoopbackHost(), new ImpatientClock()];
  writeFiles(dir, {
    agent: `case "$*" in *-check-extensions | 'upgrade -check'*) ${trial ?? ':'};; *) exec sleep 604;; esac`,
  });
  let output = '';
  const write = (text: string | Uint8Array) => void (output += String(text));
  const environment = { PATH: process.env['PATH'], HOME: dir };
  const io = { environment, writeOut: write, writeError: write, input: () => Readable.from([]) };
  const host: SetupHost = {
    ...createProcessHost({ ...io, version: '0.7.0', findEtcd: async () => '/bin/true' }),
    agent: ['/bin/sh', join(dir, 'agent')],
    clock,
  };
  await initCluster({ dir, address, bind: address, name: 's', single: peers === undefined, 'no-start': true }, host);
  const layout = layoutOf('server', dir, host);
  rmSync(layout.pendingToken);
  if (trial !== undefined) appendFileSync(layout.config, 'extension "e" {\n  module = "/e.mjs"\n}\n');
  const others = (peers?.(0) ?? []).map(() => ownLoopbackHost());
  const servers = Object.fromEntries([...others, ...absent].map((each) => [each, `${each}:4649`]));
  const storage = peers
    ? { 'etcd/member.json': JSON.stringify({ cluster: { id: 'c' }, servers }) }
    : { 'state/state.mdb': 'rows' };
  writeFiles(join(layout.dataDir, 'server'), { 'server-id': 'id', ...storage });
  writeFiles(layout.dataDir, { 'server-urls': others.map((each) => `https://${each}:4646`).join(' ') });
  const log = openSync(layout.log, 'a');
  const agent = spawn('sleep', ['604'], { stdio: ['ignore', log, log] });
  closeSync(log);
  writeFileSync(layout.pid, `${agent.pid}`);
  const isRestarted = () => agent.signalCode !== null;
  const tls = { key: read(layout.key), cert: read(layout.certificate) };
  for (const each of [address, ...others]) {
    await MockServer.start(
      ({ url }, response) => {
        const status = peers?.(clock.skippedMs)[others.indexOf(each)] ?? 200;
        const body =
          url === '/v1/status/peers'
            ? [address, ...others].map((peer) => `${peer}:4647`)
            : {
                RegionID: 'r',
                EtcdClusterID: '',
                Problem: '',
                HasLostState: hasLostState,
                Servers: [{ RPCAddress: 'a:1', GossipAddress: 'a:2' }],
              };
        const version = (each === address ? undefined : ofPeers) ?? (isRestarted() ? restarted : running);
        response.writeHead(status, version === '' ? {} : { [VERSION_HEADER]: version }).end(JSON.stringify(body));
      },
      { tls, host: each, port: 4646 },
    );
  }
  const upgrade = async (flags: object = {}) => {
    output = '';
    const context = { flags: { dir, ...flags }, args: [], io: io as unknown as CliIo };
    const result = await createUpgrade(() => host)
      .run(context as never)
      .catch((error: Error) => error.message);
    return { result, output, isRestarted: isRestarted(), waitedMs: clock.skippedMs };
  };
  return { layout, agent, upgrade, start: () => startMachine({ dir }, host) };
}

const upgrade = async (situation: Situation, flags?: object) => (await createMachine(situation)).upgrade(flags);
const DONE = { result: 0, isRestarted: true, output: expect.stringContaining('is ready, with version 0.7.0') };
const refused = (text: string) => ({ result: expect.stringContaining(text), isRestarted: false });

skipUnless(
  describe,
  process.platform === 'linux',
  'needs Linux',
)('upgrade', () => {
  test('restarts an older agent with the signal that leaves its tasks running, and only once', async () => {
    const machine = await createMachine();
    expect(await machine.upgrade()).toMatchObject(DONE);
    expect(machine.agent.signalCode).toBe('SIGINT');
    const pid = read(machine.layout.pid);
    expect(await machine.upgrade({ force: true })).toMatchObject({ result: 0 });
    expect(read(machine.layout.pid)).toBe(pid);
  });

  test.each<[string, Situation]>([
    ['An earlier version may not read its data', { running: '0.7.1' }],
    ['runs Steppe 0.5.0, which is too old: upgrade it to 0.6.0 first', { peers: () => [200, 200], ofPeers: '0.5.0' }],
    ['no such module', { trial: BROKEN }],
    ['an extension has ended the process, with exit code 0', { trial: 'exit 0' }],
    ['Add a third server', { peers: () => [200] }],
    ['2 of its 3 servers must work, and these are not healthy', { peers: () => [200, 500] }],
    ['3 of its 4 servers must work, and these are not healthy: gone', { peers: () => [200, 200], absent: ['gone'] }],
  ])('needs -force if: %s', async (reason, situation) => {
    const machine = await createMachine(situation);
    expect(await machine.upgrade()).toMatchObject(refused(reason));
    expect(await machine.upgrade({ force: true })).toMatchObject(DONE);
  });

  test.each([[[]], [[200, 200]], [[200, 200, 200, 500]]])('does not wait beside the servers %j', async (health) => {
    expect(await upgrade({ peers: () => health })).toMatchObject({ ...DONE, waitedMs: 0 });
  });

  test.each([
    [{}, { isRestarted: false, waitedMs: 120_000 }],
    [{ timeout: '40s' }, { isRestarted: false, waitedMs: 40_000 }],
    [{ timeout: '10m' }, { ...DONE, waitedMs: 180_000 }],
  ])('with %j, and a peer that needs three minutes', async (flags, outcome) => {
    expect(await upgrade({ peers: (ms) => [200, ms < 180_000 ? 500 : 200] }, flags)).toMatchObject(outcome);
  });

  test.each(['0.6.0-dev', '0.5.0', ''])('leaves a running agent of the version %j alone', async (running) => {
    const machine = await createMachine({ running });
    const address = `http://${await closedPort()}`;
    for (const flags of [{}, { force: true }, { check: true, address }])
      expect(await machine.upgrade(flags)).toMatchObject(refused('upgrade it to 0.6.0 first'));
    await expect(machine.start()).rejects.toThrow('upgrade it to 0.6.0 first');
    expect(machine.agent.signalCode).toBeNull();
  });

  test('does not go on while running work would fail', async () => {
    const machine = await createMachine();
    appendFileSync(machine.layout.config, 'dns {\n  enabled = true\n  namespaces = ["a", "b"]\n}\n');
    expect(await machine.upgrade()).toMatchObject(refused('Running work would fail'));
    expect(await machine.upgrade({ force: true })).toMatchObject(DONE);
  });

  test('says that it goes on without the check of the jobs if it cannot read them', async () => {
    const flags = { address: `http://${await closedPort()}`, token: 'secret', jobs: false };
    const outcome = await upgrade({}, flags);
    expect(outcome).toMatchObject(DONE);
    expect(outcome.output).toMatch(/^The jobs were not checked: .*connect/i);
  });

  test('start replaces an older agent only if the check passes', async () => {
    const machine = await createMachine({ trial: BROKEN });
    await expect(machine.start()).rejects.toThrow(/It was not restarted.*no such module/);
    expect(machine.agent.signalCode).toBeNull();
  });

  test('fails if the restarted agent still has another version', async () => {
    expect((await upgrade({ restarted: '0.6.0' })).result).toContain('runs version 0.6.0, and this program is 0.7.0');
  });

  test.each([
    ['agent.pid', 'started by other means'],
    ['server/state/state.mdb', 'state.mdb is missing'],
    ['server/server-id', 'has no state'],
  ])('leaves an agent without %s alone, even with -force', async (file, reason) => {
    const machine = await createMachine();
    rmSync(join(machine.layout.dataDir, file));
    expect(await machine.upgrade({ force: true })).toMatchObject(refused(reason));
  });

  test('does not call a server ready whose region has lost its state', async () => {
    const { result, output } = await upgrade({ hasLostState: true });
    expect(result).toContain('has lost its state');
    expect(output).not.toContain('is ready');
  });

  test('prints the notes and warnings of an agent until it is upgraded', async () => {
    const trial = 'echo "==> EXTENSION: a typo"; echo "==> The agent can be composed."';
    const machine = await createMachine({ trial });
    expect((await machine.upgrade()).output).toMatch(/^Upgrade notes[^]*a typo[^]*is ready/);
    expect((await machine.upgrade()).output).not.toContain('Upgrade notes');
  });

  test.each([
    [{}, 0],
    [{ trial: BROKEN }, 1],
  ])('restarts nothing with -check, and %j gives the exit code %i', async (situation, result) => {
    const flags = { check: true, address: `http://127.0.0.1:${await closedPort()}` };
    const output = expect.stringContaining('Upgrade from 0.6.0 to 0.7.0');
    expect(await upgrade(situation, flags)).toMatchObject({ result, output, isRestarted: false });
  });
});
