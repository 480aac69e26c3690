// @needs real-time
import { afterEach, describe, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, SerfAgent, type Program } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeWithSerf } from '../interop/describe-with-serf.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { finished, steppe } from '../kit/programs.js';
import { getJson } from '../kit/requests.js';

const cluster = new Cluster();
afterEach(() => cluster.stop());

/** Adds the only server of a region, with further content of its `server` block. */
function addServer(name: string, host: string, text: string): BuiltAgent {
  const config = `
    region = "${name}"
    leave_on_interrupt = true
    insecure = true
    server {
      enabled = true
      bootstrap_expect = 1
      ${text}
    }`;
  return cluster.add({ name, host, config });
}

const start = async (name: string, host: string, text: string): Promise<Program> =>
  (await addServer(name, host, text).start()).program;

const cli = async (host: string, ...words: readonly string[]): Promise<string> => {
  const command = words.filter((word) => !word.startsWith('-') && !word.includes('='));
  const flags = words.filter((word) => word.startsWith('-'));
  const { code, text } = await finished(steppe(...command, `-address=http://${host}:4646`, ...flags));
  expect({ code, text }).toMatchObject({ code: 0 });
  return text;
};

/** Waits until `server members` lists these members, each with its status. */
const waitForMembers = (host: string, ...expected: readonly string[]): Promise<void> =>
  eventually(async () => {
    // The request comes first, because it costs far less than the command.
    const { Members } = await getJson<{ Members: { Name: string; Status: string }[] }>(
      `http://${host}:4646/v1/agent/members`,
    );
    expect(Members.map(({ Name, Status }) => `${Name} ${Status}`).toSorted()).toEqual(expected.toSorted());
    const listed = await cli(host, 'server', 'members', '-t={{range .}}{{.Name}} {{.Status}};{{end}}');
    expect(listed).toBe(`${expected.join(';')};\n`);
  });

describe('built servers of several regions', () => {
  test('find each other with their configuration, rotate keys, fail, return and leave', async () => {
    const [key] = (await finished(steppe('operator', 'gossip', 'keyring', 'generate'))).text.split('\n');
    const [one, two] = [ownLoopbackHost(), ownLoopbackHost()];
    const first = await start('one', one, `encrypt = "${key}"`);
    const joins = `encrypt = "${key}"
      server_join { retry_join = ["${one}"] retry_interval = "2s" }`;
    const second = await start('two', two, joins);
    await waitForMembers(one, 'one.one alive', 'two.two alive');

    expect(await cli(one, 'operator', 'gossip', 'keyring', 'list')).toBe(
      `Gathering installed encryption keys...\nKey\n${key}\n`,
    );
    const rotated = /^All 2 members use the new key:\n(\S+)$/m.exec(
      await cli(two, 'operator', 'gossip', 'keyring', 'rotate'),
    )?.[1];
    for (const name of ['one', 'two']) {
      expect(JSON.parse(readFileSync(join(cluster.directory, name, 'server', 'serf.keyring'), 'utf8'))).toEqual([
        rotated,
      ]);
    }

    second.kill('SIGKILL');
    await second.exit;
    await waitForMembers(one, 'one.one alive', 'two.two failed');
    expect(await cli(one, 'server', 'suspicions')).toMatch(/two\.two +\S+ +one\.one +- +died/);

    // The old key in the configuration takes effect first; the snapshot and the join restore the new one.
    const third = await start('two', two, joins);
    await third.waitFor('WARNING: keyring exists but -encrypt given, using keyring');
    await waitForMembers(one, 'one.one alive', 'two.two alive');
    third.kill('SIGINT');
    expect(await third.exit).toBe(0);
    await waitForMembers(one, 'one.one alive', 'two.two left').catch((cause: unknown) => {
      throw new Error(`${first.output.slice(-4_000)}\n${third.output.slice(-4_000)}`, { cause });
    });
  });

  test('an agent that fails a required join exits with code 1 and the cause', async () => {
    const [host, nobody] = [ownLoopbackHost(), ownLoopbackHost()];
    const required = addServer('three', host, `server_join { start_join = ["${nobody}"] }`);
    const { code, text } = await finished(required.spawn());
    expect(code).toBe(1);
    expect(text).toContain(`==> failed to join ${nobody}:4648: dial tcp ${nobody}:4648: connect: connection refused\n`);

    const retries = addServer(
      'four',
      host,
      `server_join { retry_join = ["${nobody}"] retry_max = 2 retry_interval = "10ms" }`,
    );
    const exhausted = await finished(retries.spawn());
    expect(exhausted.code).toBe(1);
    expect(exhausted.text).toContain('==> no server could be joined in 2 attempts: ');
  });
});

describeWithSerf('a built server with an open pool', () => {
  test('admits a real serf agent and shows its actual tags', async () => {
    const host = ownLoopbackHost();
    await start('five', host, 'open_gossip_pool = true');
    const real = await SerfAgent.start('real');
    cluster.onStop(() => real.kill());
    await real.run('join', `${host}:4648`);
    await waitForMembers(host, 'real alive', 'five.five alive');
    expect((await real.statuses())['five.five']).toBe('alive');
    expect(await (await fetch(`http://${host}:4646/v1/regions`)).json()).toEqual(['five']);
  });
});
