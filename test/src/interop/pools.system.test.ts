// @needs real-time
import { afterEach, describe, expect, test } from '@jest/globals';
import { FileSnapshotStore, NetTransport, type Transport } from '@steppe/gossip';
import { noMetrics, silentLogger, SystemClock } from '@steppe/runtime';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createTempDirectory, eventually, GOSSIP_PORT, ownLoopbackHost, SerfAgent } from '@steppe/testing';
import { allSee, allSeeOne, alive, Started } from './pool.js';
import { describeWithSerf } from './describe-with-serf.js';
import { SteppeMember } from './steppe-member.js';

const started = new Started();
const directory = createTempDirectory();
afterEach(() => started.endAll());

const serf = async (name: string, args: readonly string[] = [], host?: string) =>
  started.add(await SerfAgent.start(name, args, host));
const steppe = async (...args: Parameters<typeof SteppeMember.start>) => started.add(await SteppeMember.start(...args));

describeWithSerf('mixed pools', () => {
  test.each([
    [1, 16],
    [16, 1],
    [16, 16],
  ])('%i real agents and %i Steppe members detect joins and failures', async (realCount, ourCount) => {
    const real = await Promise.all(Array.from({ length: realCount }, (_, i) => serf(`r${i}`)));
    const ours = await Promise.all(Array.from({ length: ourCount }, (_, i) => steppe(`s${i}`)));
    const [seed] = real;
    for (const agent of real.slice(1)) await agent.run('join', seed?.address ?? '');
    await Promise.all(ours.map((member) => member.join(seed?.host ?? '')));
    const everybody = [...real, ...ours];
    const names = everybody.map(({ name }) => name);
    await allSee(everybody, alive(...names));

    const victims = [realCount > 1 ? real.at(-1) : undefined, ourCount > 1 ? ours.at(-1) : undefined];
    const killed = victims.filter((victim) => victim !== undefined);
    await Promise.all(killed.map((victim) => victim.kill()));
    const left = everybody.filter((member) => !killed.includes(member));
    for (const victim of killed) await allSeeOne(left, victim.name, 'failed');
    // No other member was ever considered dead.
    for (const member of ours.filter((each) => left.includes(each))) {
      const wronged = names.filter((name) => !killed.some((victim) => victim.name === name));
      expect(wronged.filter((name) => member.reported(name).includes('member-failed'))).toEqual([]);
    }
  });

  test.each([
    [[], false],
    [['-disable-compression'], true],
    [['-disable-compression'], false],
  ])('real agents with %p work with Steppe members with compression %p', async (args, compression) => {
    const a = await serf('r1', args);
    const s = await steppe('s', { memberlist: { compression } });
    await s.join(a.host);
    const late = await serf('r2', args);
    await late.run('join', `${s.address.host}:${GOSSIP_PORT}`);
    await allSee([a, late, s], alive('r1', 'r2', 's'));
  });

  test('both kinds rejoin the pool after a restart with their snapshot alone', async () => {
    const file = join(directory, 'real.snapshot');
    const a = await serf('r1');
    const b = await serf('r2', [`-snapshot=${file}`]);
    const store = join(directory, 'ours.snapshot');
    const s = await steppe('s', { deps: { snapshotStore: new FileSnapshotStore(store) } });
    await b.run('join', a.address);
    await s.join(a.host);
    await allSee([a, b, s], alive('r1', 'r2', 's'));
    // Steppe writes its snapshot within half a second; the real agent waits for more data.
    await eventually(async () => {
      await a.run('event', 'tick');
      for (const path of [store, file]) expect(readFileSync(path, 'utf8')).toContain('alive: r1 ');
    });
    await Promise.all([b.kill(), s.kill()]);
    const again = await steppe('s', {
      host: s.address.host,
      deps: { snapshotStore: new FileSnapshotStore(store) },
    });
    const realAgain = await serf('r2', [`-snapshot=${file}`], b.host);
    await allSee([a, again, realAgain], alive('r1', 'r2', 's'));
  });

  test('with datagrams to it blocked, the Steppe member stays in the pool through probes over streams', async () => {
    const real = [await serf('r1'), await serf('r2')];
    await real[1]?.run('join', real[0]?.address ?? '');
    const address = { host: ownLoopbackHost(), port: GOSSIP_PORT };
    const base = { clock: new SystemClock(), logger: silentLogger, metrics: noMetrics };
    const deaf = new NetTransport(address, base);
    const transport: Transport = {
      get bound() {
        return deaf.bound;
      },
      start: (handlers) => deaf.start({ ...handlers, onPacket: () => undefined }),
      stop: () => deaf.stop(),
      send: (...args) => deaf.send(...args),
      dial: (...args) => deaf.dial(...args),
    };
    const s = await steppe('s', { host: address.host, deps: { transport } });
    await s.join(real[0]?.host ?? '');
    await allSeeOne(real, 's', 'alive');
    await eventually(() =>
      expect(real.map(({ program }) => program.output).join('')).toMatch(/Was able to (connect|reach).* s /),
    );
    await allSeeOne(real, 's', 'alive');
    expect(real.map(({ program }) => program.output).join('')).not.toContain('EventMemberFailed: s ');
  });

  test('a Steppe member survives being pruned by a real agent while alive', async () => {
    const [a, b] = [await serf('r1'), await serf('r2')];
    const s = await steppe('s');
    await b.run('join', a.address);
    await s.join(a.host);
    await allSee([a, b, s], alive('r1', 'r2', 's'));
    const pruned = a.run('force-leave', '-prune', 's');
    await eventually(() => expect(a.program.output).toMatch(/EventMemberReap \(forced\): s /));
    // The Steppe member keeps responding and lists all members.
    await eventually(async () => {
      const { acks } = await s.serf.query('anyone', Buffer.from(''), { ack: true, timeoutMs: 1_000 }).done;
      expect([...acks]).toContain('s');
    });
    expect(s.statuses()).toEqual(alive('r1', 'r2', 's'));
    await pruned;
    expect(s.statuses()).toEqual(alive('r1', 'r2', 's'));
    expect(s.reported('s')).toEqual(['member-join']);
  });
});

describe('pools of Steppe members', () => {
  test('tags of 512 bytes are accepted, and tags of 513 bytes are rejected', async () => {
    const s = await steppe('s');
    // The marker ff, a map of one entry, the key `k` in two bytes, and a string of 506 bytes with a header of three: 513.
    const fits = 'x'.repeat(512 - 1 - 1 - 2 - 3);
    await s.serf.setTags({ k: fits });
    expect(s.serf.local().tags).toEqual({ k: fits });
    await expect(s.serf.setTags({ k: `${fits}x` })).rejects.toMatchObject({ code: 'GOSSIP_TAGS_TOO_LARGE' });
    expect(s.serf.local().tags).toEqual({ k: fits });
  });
});
