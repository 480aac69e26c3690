import { afterEach, describe, expect, test } from '@jest/globals';
import { HAS_ETCD } from '@steppe/state/testing';
import { eventually, skipUnless } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { clusterTls } from '../certificates/cluster-certificate.js';
import type { TunnelTls } from '../supervisor/supervisor-messages.js';
import { RecoveryRequest } from '../member/recovery-request.js';
import { KEY, Region, type Server } from '../testing/member-region.js';

const suite = skipUnless(describe, HAS_ETCD, 'etcd is not installed');
const readCertificate = (name: string): TunnelTls => {
  const [ca = '', cert = '', key = ''] = ['ca', name, `${name}-key`].map((file) =>
    readFileSync(fileURLToPath(new URL(`../../../agent/test-fixtures/tls/${file}.pem`, import.meta.url)), 'utf8'),
  );
  return { ca, cert, key, isNameNeeded: true };
};

const regions: Region[] = [];
const newRegion = (): Region => {
  const region = new Region();
  regions.push(region);
  return region;
};

afterEach(() => Promise.all(regions.splice(0).map((region) => region.remove())));

suite('servers that run their own etcd members', () => {
  test('found a region together, and go on after all of them have restarted with new addresses', async () => {
    const region = newRegion();
    await Promise.all(['a', 'b', 'c'].map((id) => region.start(id)));
    await (await region.led()).write('first');
    await region.waitForVoters('a', 'b', 'c');
    await Promise.all([...region.servers.values()].map((server) => server.stop()));
    region.servers.clear();
    // Every server gets a new address.
    await Promise.all(['c', 'a', 'b'].map((id) => region.start(id)));
    const leader = await region.led();
    expect(leader.notes).toEqual(['first']);
    await leader.write('second');
    await eventually(() => {
      for (const { notes } of region.servers.values()) expect(notes).toEqual(['first', 'second']);
    });
  });

  test('tell a hanging etcd from a lost quorum', async () => {
    const region = newRegion();
    await region.start('a', { expectServers: 1, staysInEtcd: true });
    const { directory, state } = await region.led();
    await eventually(() => expect(state.engine.trouble).toBeUndefined());
    const { pid } = JSON.parse(readFileSync(join(directory, 'etcd/etcd.pid'), 'utf8')) as { pid: number };
    process.kill(pid, 'SIGSTOP');
    try {
      await eventually(() => expect(state.engine.trouble?.message).toContain('has stopped answering'));
      expect(state.engine.trouble?.code).toBe('NO_QUORUM');
    } finally {
      process.kill(pid, 'SIGCONT');
    }
    await eventually(() => expect(state.engine.trouble).toBeUndefined());
  });

  test.each([
    ['etcd', (pid: number) => pid],
    ['its supervisor', (pid: number) => Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[3])],
  ])('are not healthy after the death of %s until the new etcd answers', async (_, victimOf) => {
    const region = newRegion();
    await region.start('a', { expectServers: 1, staysInEtcd: true });
    const { directory, state } = await region.led();
    await eventually(() => expect(state.engine.trouble).toBeUndefined());
    const file = join(directory, 'etcd/etcd.pid');
    const before = readFileSync(file, 'utf8');
    process.kill(victimOf((JSON.parse(before) as { pid: number }).pid), 'SIGKILL');
    // The test looks in every turn, so the member cannot have read the new etcd's status in between.
    while (!existsSync(file) || readFileSync(file, 'utf8') === before) await setImmediate();
    expect(state.engine.trouble).toMatchObject({ isWritable: false });
    await eventually(() => expect(state.engine.trouble).toBeUndefined());
  });

  test('take over the state of a single server when it gets company, and give it back to the last one', async () => {
    const region = newRegion();
    const restart = async (expectServers: number): Promise<Server> => {
      await region.servers.get('a')?.stop();
      region.servers.delete('a');
      await region.start('a', { expectServers });
      return region.led();
    };
    const single = await restart(1);
    expect(single.state.engine.limits.mutations).toBeGreaterThan(1_000);
    await single.write('alone');
    const index = single.store.index;
    const first = await restart(2);
    expect(first.state.engine.limits.mutations).toBe(512);
    expect(first.notes).toEqual(['alone']);
    expect(first.store.index).toBeGreaterThan(index);
    // Its member is needed until it has been removed.
    const second = await region.start('b', { expectServers: 2, lingerMs: 60_000 });
    await region.waitForVoters('a', 'b');
    await (await region.led()).write('together');
    await second.stop();
    region.servers.delete('b');
    region.left.add('b');
    await region.waitForVoters('a');
    const last = await restart(1);
    expect(last.state.engine.limits.mutations).toBeGreaterThan(1_000);
    expect(last.notes).toEqual(['alone', 'together']);
    await last.write('alone again');
  });

  test('keep the vote of an unknown server until one of them has seen it leave, even a follower', async () => {
    const region = newRegion();
    const servers = await Promise.all(['a', 'b', 'c'].map((id) => region.start(id)));
    await region.waitForVoters('a', 'b', 'c');
    await servers.pop()?.stop();
    region.servers.delete('c');
    const leader = await region.led();
    await region.waitForVoters('a', 'b', 'c');
    servers.find((server) => server !== leader)?.sawLeave.add('c');
    await region.waitForVoters('a', 'b');
    const file = join(leader.directory, 'etcd/member.json');
    await eventually(() => expect(JSON.parse(readFileSync(file, 'utf8'))).not.toHaveProperty('servers.c'));
  });

  test('continue with one server after the others are lost, and take the others back without their data', async () => {
    const region = newRegion();
    await Promise.all(['a', 'b', 'c'].map((id) => region.start(id)));
    await (await region.led()).write('kept');
    await region.waitForVoters('a', 'b', 'c');
    const a = region.servers.get('a') as Server;
    await eventually(() => expect(a.notes).toEqual(['kept']));
    for (const id of ['b', 'c']) {
      const lost = region.servers.get(id) as Server;
      region.servers.delete(id);
      await lost.stop();
    }
    await eventually(() => expect(a.state.engine.trouble?.message).toMatch(/no quorum/));
    const request = new RecoveryRequest(join(a.directory, 'etcd'));
    request.make();
    await eventually(() => expect(request.answer).toEqual({}));
    await (await region.led()).write('later');
    expect(a.notes).toEqual(['kept', 'later']);
    const b = await region.start('b');
    await region.waitForVoters('a', 'b');
    await eventually(() => expect(b.notes).toEqual(['kept', 'later']));
    request.make();
    await eventually(() => expect(request.answer?.refusal).toMatch(/the region is healthy/));
  });

  test('say what to install if there is no etcd', async () => {
    const region = newRegion();
    const server = await region.start('a', { searchPath: '/nowhere' });
    await eventually(() =>
      expect(server.state.engine.trouble).toMatchObject({
        isWritable: false,
        message: expect.stringMatching(/install etcd 3\.4 or newer/),
      }),
    );
    await expect(server.write('n')).rejects.toMatchObject({ code: 'STATE_NOT_LEADER' });
  });

  test.each([
    ['another key', clusterTls([KEY]), clusterTls([new Secret('another key')])],
    ['the certificate of a client agent', readCertificate('server-global'), readCertificate('client')],
    ['a certificate of another authority', readCertificate('server-global'), readCertificate('stranger')],
  ])('accept no server that has %s', async (_, tls, other) => {
    const region = newRegion();
    await Promise.all(['a', 'b'].map((id) => region.start(id, { expectServers: 2, tls })));
    await region.led();
    const stranger = await region.start('c', { tls: other });
    await eventually(() => {
      expect(stranger.state.engine.trouble?.message).toMatch(/is not responding/);
      const refusals = region.leader?.logger.lines.filter(
        ({ message }) => message === 'rejected a connection from another server',
      );
      expect(refusals?.length).toBeGreaterThan(0);
    });
    expect(stranger.notes).toEqual([]);
  });
});
