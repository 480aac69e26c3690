// @needs real-time
import { afterEach, expect, test } from '@jest/globals';
import { eventually, ownLoopbackHost, SerfAgent } from '@steppe/testing';
import { allSee, allSeeOne, alive, Started } from './pool.js';
import { describeWithSerf } from './describe-with-serf.js';
import { SteppeMember } from './steppe-member.js';

const started = new Started();
afterEach(() => started.endAll());

const serf = async (name: string, args?: readonly string[], host?: string) =>
  started.add(await SerfAgent.start(name, args, host));
const steppe = async (...args: Parameters<typeof SteppeMember.start>) => started.add(await SteppeMember.start(...args));

/** Starts joined real agents r1, r2, … */
async function realPool(size: number, args: readonly string[] = []): Promise<readonly SerfAgent[]> {
  const agents = await Promise.all(Array.from({ length: size }, (_, i) => serf(`r${i + 1}`, args)));
  for (const agent of agents.slice(1)) await agent.run('join', agents[0]?.address ?? '');
  return agents;
}

describeWithSerf('membership with real serf agents', () => {
  test('both kinds can join each other, and exchange tags', async () => {
    const [a, b] = [await serf('r1', ['-tag', 'role=web']), await serf('r2')];
    const s = await steppe('s', { tags: { role: 'cache', zone: 'z1' } });
    await s.join(a.host);
    await allSee([a, s], alive('r1', 's'));
    await b.run('join', `${s.address.host}:${s.address.port}`);
    await allSee([a, b, s], alive('r1', 'r2', 's'));
    expect((await a.members()).find(({ name }) => name === 's')).toMatchObject({
      addr: `${s.address.host}:${s.address.port}`,
      tags: { role: 'cache', zone: 'z1' },
    });
    expect(s.serf.members().find(({ name }) => name === 'r1')).toMatchObject({
      tags: { role: 'web' },
      protocol: { min: 1, max: 5, current: 2 },
      delegate: { min: 2, max: 5, current: 5 },
    });
  });

  test('a mixed pool has no false alarms, and departures are shown as left, never as failed', async () => {
    const real = await realPool(3);
    const [s1, s2] = [await steppe('s1'), await steppe('s2')];
    await s1.join(real[0]?.host ?? '');
    await s2.join(s1.address.host);
    await allSee([...real, s1, s2], alive('r1', 'r2', 'r3', 's1', 's2'));

    await s2.leave();
    await allSeeOne([...real, s1], 's2', 'left');
    await real[2]?.leave();
    await allSeeOne([...real.slice(0, 2), s1], 'r3', 'left');
    expect(s1.reported('s2')).toEqual(['member-join', 'member-leave']);
    expect(s1.reported('r3')).toEqual(['member-join', 'member-leave']);
    for (const agent of real.slice(0, 2)) expect(agent.program.output).not.toMatch(/EventMemberFailed|Suspect s\d/);
    expect(s1.serf.stats()['health_score']).toBe('0');
  });

  test('both kinds detect killed members, can force them out, and accept them after a restart', async () => {
    const real = await realPool(4);
    const [s1, s2] = [await steppe('s1'), await steppe('s2')];
    for (const s of [s1, s2]) await s.join(real[0]?.host ?? '');
    const everybody = [...real, s1, s2];
    await allSee(everybody, alive('r1', 'r2', 'r3', 'r4', 's1', 's2'));

    // Kills one member of each kind at the same time.
    await Promise.all([s2.kill(), real[3]?.kill()]);
    const left = [...real.slice(0, 3), s1];
    await Promise.all([allSeeOne(left, 's2', 'failed'), allSeeOne(left, 'r4', 'failed')]);

    // A small pool sends news only four times, even to dead members, so a member may miss it and the command is repeated.
    const forceLeave = async () => {
      await real[0]?.run('force-leave', 's2');
      await s1.serf.forceLeave('r4', { prune: false });
    };
    await forceLeave();
    for (const name of ['s2', 'r4']) await allSeeOne(left, name, 'left', forceLeave);

    // The member returns with the same name and address but without a snapshot, so the join alone must be enough.
    const again = await steppe('s2', { host: s2.address.host });
    await again.join(real[1]?.host ?? '');
    await allSeeOne([...left, again], 's2', 'alive');
  });

  test('both kinds can prune a failed member, which does not come back', async () => {
    const real = await realPool(2);
    const [s1, s2, s3] = [await steppe('s1'), await steppe('s2'), await steppe('s3')];
    for (const s of [s1, s2, s3]) await s.join(real[0]?.host ?? '');
    await allSee([...real, s1, s2, s3], alive('r1', 'r2', 's1', 's2', 's3'));
    await Promise.all([s2.kill(), s3.kill()]);
    const left = [...real, s1];
    await Promise.all([allSeeOne(left, 's2', 'failed'), allSeeOne(left, 's3', 'failed')]);
    await s1.serf.forceLeave('s2', { prune: true });
    await real[0]?.run('force-leave', '-prune', 's3');
    // Repeated for the same reason as above, by every member, because one that has forgotten the name ignores it.
    await allSee(left, alive('r1', 'r2', 's1'), async () => {
      for (const name of ['s2', 's3']) {
        for (const agent of real) await agent.run('force-leave', '-prune', name);
        await s1.serf.forceLeave(name, { prune: true });
      }
    });
    // An exchange of the full state must not bring the member back.
    await real[0]?.run('join', real[1]?.address ?? '');
    await s1.join(real[1]?.host ?? '');
    await allSee(left, alive('r1', 'r2', 's1'));
  });

  test('both kinds can change tags without a leave or join', async () => {
    const [a] = await realPool(1);
    const s = await steppe('s', { tags: { v: '1' } });
    await s.join(a?.host ?? '');
    await allSee([s], alive('r1', 's'));
    await s.serf.setTags({ v: '2' });
    await eventually(async () =>
      expect((await a?.members())?.find(({ name }) => name === 's')?.tags).toEqual({ v: '2' }),
    );
    await a?.run('tags', '-set', 'v=9');
    await eventually(() => expect(s.serf.members().find(({ name }) => name === 'r1')?.tags).toEqual({ v: '9' }));
    expect(s.reported('r1')).toEqual(['member-join', 'member-update']);
    expect(s.reported('s')).toEqual(['member-join', 'member-update']);
  });

  test('paused members of both kinds are suspected, refute that, and never fail', async () => {
    const real = await realPool(4);
    const s = await steppe('s');
    await s.join(real[0]?.host ?? '');
    await allSee([...real, s], alive('r1', 'r2', 'r3', 'r4', 's'));
    real[3]?.program.kill('SIGSTOP');
    await eventually(() => expect(s.serf.suspicions('r4').at(-1)).toMatchObject({ outcome: 'pending' }));
    real[3]?.program.kill('SIGCONT');
    await eventually(() => expect(s.serf.suspicions('r4').at(-1)).toMatchObject({ outcome: 'refuted' }));
    await allSee([...real, s], alive('r1', 'r2', 'r3', 'r4', 's'));
    expect(s.reported('r4')).toEqual(['member-join']);
  });

  test('a new address for a known name is accepted after a departure and rejected after a crash', async () => {
    const real = await realPool(2);
    const s = await steppe('s');
    await s.join(real[0]?.host ?? '');
    await allSee([...real, s], alive('r1', 'r2', 's'));
    await s.leave();
    await allSeeOne(real, 's', 'left');
    const moved = await steppe('s', { host: ownLoopbackHost() });
    await moved.join(real[0]?.host ?? '');
    await allSee([...real, moved], alive('r1', 'r2', 's'));
    const addressIn = async (agent: SerfAgent | undefined) =>
      (await agent?.members())?.find(({ name }) => name === 's')?.addr;
    for (const agent of real) expect(await addressIn(agent)).toBe(`${moved.address.host}:${moved.address.port}`);

    await moved.kill();
    const late = await steppe('s', { host: ownLoopbackHost() });
    await late.join(real[0]?.host ?? '');
    await eventually(() => expect(real[0]?.program.output).toMatch(/[Cc]onflict(ing)? address/));
    expect(await addressIn(real[0])).toBe(`${moved.address.host}:${moved.address.port}`);
  });

  test('in a name conflict, the real agent that loses the vote exits; the Steppe member only logs it', async () => {
    const real = await realPool(3);
    const [s, twin] = [await steppe('s'), await serf('s')];
    await s.join(real[0]?.host ?? '');
    await allSee([...real, s], alive('r1', 'r2', 'r3', 's'));
    await twin.run('join', real[0]?.address ?? '');
    // The real agent queries the pool, loses the vote, and exits.
    await twin.program.exit;
    await allSee([...real, s], alive('r1', 'r2', 'r3', 's'));
  });

  test('supports IPv6', async () => {
    const a = await serf('r1', ['-bind=[::1]:7950', '-rpc-addr=127.0.0.1:7371'], '::1');
    const s = await steppe('s', { host: '::1', port: 7951 });
    await s.serf.join([{ host: '::1', port: 7950 }]);
    await eventually(() => expect(s.statuses()).toEqual(alive('r1', 's')));
    await eventually(() => expect(a.program.output).toContain('EventMemberJoin: s ::1'));
  });
});
