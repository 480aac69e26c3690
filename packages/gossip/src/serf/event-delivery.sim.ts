import { describe, expect, test } from '@jest/globals';
import { SeededRandom } from '@steppe/testing';
import { SerfCluster, type SerfMember } from '../simulation/serf-cluster.js';

/** Enough for failure detection and several push/pulls. */
const SETTLE_MS = 150_000;
/** Each step can end one of the five members. */
const STEPS = 4;
const SEEDS = Array.from({ length: 6 }, (_, i) => Number(process.env['FUZZ_SEED'] ?? 0) + i);

interface Report {
  readonly kind: 'missed' | 'dropped';
  readonly count: number;
  /** The number of sends before it. */
  readonly after: number;
}

interface Send {
  readonly sender: SerfMember;
  readonly name: string;
  readonly running: readonly SerfMember[];
  /** The members that had already reported the sender's failure. */
  readonly warned: readonly SerfMember[];
}

/** A pool that records each send, and each report of a loss. */
async function startPool(seed: number, size = 5) {
  const cluster = await SerfCluster.joined({ size, seed, handOver: true });
  const sends: Send[] = [];
  const reports = new Map<SerfMember, Report[]>();
  const watch = (member: SerfMember): void => {
    const own: Report[] = [];
    reports.set(member, own);
    member.serf.onMissedEvents(({ count }) => own.push({ kind: 'missed', count, after: sends.length }));
    member.serf.onDroppedEvents(({ count }) => own.push({ kind: 'dropped', count, after: sends.length }));
  };
  for (const member of cluster.members) watch(member);
  return {
    cluster,
    sends,
    watch,
    hasCrashed: (member: SerfMember) => !reports.has(member),
    reportsOf: (member: SerfMember, kind: Report['kind']) => (reports.get(member) ?? []).filter((r) => r.kind === kind),
    send: (sender: SerfMember, name: string): void => {
      const running = cluster.members;
      const warned = running.filter((member) => cluster.status(member.name, sender.name) === 'failed');
      sends.push({ sender, name, running, warned });
      sender.serf.userEvent(name, new Uint8Array());
    },
    /** A process that has crashed tells nobody of its losses. */
    crash: async (member: SerfMember): Promise<void> => {
      reports.delete(member);
      await cluster.kill(member.name);
    },
    leave: async ({ name, serf }: SerfMember): Promise<void> => {
      await cluster.settled(serf.leave());
      await cluster.kill(name);
    },
    restart: async ({ name, host }: SerfMember, seedName: string): Promise<void> => {
      watch(await cluster.boot(name, host));
      await cluster.join(name, seedName);
    },
  };
}

const heard = ({ events }: SerfMember, name: string): number =>
  events.filter((event) => event.type === 'user' && event.name === name).length;

test.each(SEEDS)('every accepted send reaches every live member once, or is reported (seed %d)', async (seed) => {
  const random = new SeededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random.next() * items.length)] as T;
  const pool = await startPool(seed);
  const { cluster, sends } = pool;
  cluster.network.setConditions({ lossRate: pick([0, 0.1, 0.25]), duplicateRate: 0.05, jitterMs: 20 });
  for (let step = 0; step < STEPS; step += 1) {
    const member = pick(cluster.members);
    const others = cluster.members.filter((other) => other !== member);
    if (random.next() < 0.4) cluster.network.partition([pick([member, pick(others)]).host]);
    await cluster.clock.advance(pick([0, 0, 20_000]));
    // All events of a step are equal, and those of different senders share their Lamport times.
    const senders = [member, ...others.filter(() => random.next() < 0.3)];
    for (let left = pick([1, 1, 3, 530]); left > 0; left -= 1) for (const each of senders) pool.send(each, `e${step}`);
    await cluster.clock.advance(pick([0, 0, 300, 20_000]));
    const end = pick(['none', 'none', 'leave', 'stop', 'crash', 'restart']);
    if (end === 'leave') await pool.leave(member);
    else if (end === 'stop') await cluster.kill(member.name);
    else if (end !== 'none') await pool.crash(member);
    cluster.network.heal();
    if (end === 'restart') await pool.restart(member, pick(others).name);
    await cluster.clock.advance(pick([0, 2_000]));
  }
  await cluster.clock.advance(SETTLE_MS);
  for (const member of cluster.members) {
    for (const name of new Set(sends.map((send) => send.name))) {
      const all = sends.filter((send) => send.name === name);
      // Nobody can tell whether a failed member still sends behind a partition before it crashes.
      const due = all.filter(
        ({ sender, running, warned }) =>
          running.includes(member) && !(warned.includes(member) && pool.hasCrashed(sender)),
      );
      const isLater = ({ after }: Report): boolean => after > sends.findIndex((send) => send.name === name);
      const isReported =
        pool.reportsOf(member, 'missed').some(isLater) ||
        due.some(({ sender }) => !cluster.members.includes(sender) && pool.reportsOf(sender, 'dropped').some(isLater));
      const outcome = { member: member.name, name, heard: heard(member, name), isReported };
      expect(outcome.heard).toBeLessThanOrEqual(all.length);
      if (outcome.heard < due.length) expect(outcome).toEqual({ ...outcome, isReported: true });
    }
  }
});

describe('in a pool without other trouble', () => {
  async function start(size = 5) {
    const pool = await startPool(1, size);
    const [sender, ...others] = pool.cluster.members as [SerfMember, ...SerfMember[]];
    const settle = async (members = others) => {
      await pool.cluster.clock.advance(SETTLE_MS);
      const counts = (member: SerfMember, kind: Report['kind']) =>
        pool.reportsOf(member, kind).map(({ count }) => count);
      const views = members.map((member) => `heard ${heard(member, 'e')}, missed [${counts(member, 'missed').join()}]`);
      return { views: [...new Set(views)], dropped: counts(sender, 'dropped') };
    };
    return { ...pool, sender, others, settle };
  }

  test('equal events of the same instant all arrive', async () => {
    const { cluster, send, sender, settle } = await start();
    for (const member of [...cluster.members, sender]) send(member, 'e');
    expect(await settle(cluster.members)).toEqual({ views: ['heard 6, missed []'], dropped: [] });
  });

  test('equal events that are lost are counted one by one', async () => {
    const { send, sender, others, settle, reportsOf } = await start(3);
    for (let i = 0; i < 600; i += 1) for (const member of others) send(member, 'e');
    await settle();
    const missed = reportsOf(sender, 'missed').reduce((sum, { count }) => sum + count, 0);
    expect([heard(sender, 'e') + missed, missed > 0]).toEqual([1_200, true]);
  });

  test('members that leave together hand their events over, although gossip has no time for them', async () => {
    const { cluster, send, sender, others, settle } = await start();
    const leavers = [sender, ...others.splice(1)];
    for (const member of leavers) for (let i = 0; i < 500; i += 1) send(member, 'e');
    await cluster.settled(Promise.all(leavers.map(({ serf }) => serf.leave())));
    for (const { name } of leavers) await cluster.kill(name);
    expect(await settle()).toEqual({ views: ['heard 2000, missed []'], dropped: [] });
  });

  test('a sender that leaves while it is cut off is told', async () => {
    const { cluster, send, leave, sender, settle } = await start();
    cluster.network.partition([sender.host]);
    send(sender, 'e');
    await leave(sender);
    const { views, dropped } = await settle();
    expect([views, dropped.at(-1)]).toEqual([['heard 0, missed [0]'], 1]);
  });

  test('a stop reports the events that nobody has, and the pool a possible loss', async () => {
    const { cluster, send, sender, settle } = await start();
    send(sender, 'e');
    await cluster.clock.advance(5_000);
    send(sender, 'e');
    await cluster.kill(sender.name);
    expect(await settle()).toEqual({ views: ['heard 1, missed [0]'], dropped: [1] });
  });

  test('a restart that the failure detector misses is reported', async () => {
    const { cluster, send, crash, restart, sender, settle } = await start();
    send(sender, 'e');
    await crash(sender);
    await restart(sender, 'n1');
    expect((await settle()).views).toEqual(['heard 0, missed [0]']);
    expect(cluster.history('n1', sender.name)).not.toContain('member-failed');
  });

  test('the end of a partition is reported, because a sender may have crashed behind it', async () => {
    const { cluster, send, crash, sender, others, settle, reportsOf } = await start(3);
    const [cutOff] = others as [SerfMember];
    cluster.network.partition([cutOff.host]);
    await cluster.clock.advance(60_000);
    send(sender, 'e');
    await crash(sender);
    cluster.network.heal();
    await settle();
    expect(reportsOf(cutOff, 'missed').at(-1)).toMatchObject({ count: 0, after: 1 });
  });

  test('a restart after a departure is not reported', async () => {
    const { send, leave, restart, sender, settle } = await start();
    send(sender, 'e');
    await leave(sender);
    await restart(sender, 'n1');
    expect(await settle()).toEqual({ views: ['heard 1, missed []'], dropped: [] });
  });

  test('a crash is reported although the member was forced to leave before it failed', async () => {
    const { cluster, send, crash, sender, settle } = await start();
    send(sender, 'e');
    await crash(sender);
    await cluster.settled(cluster.serf('n1').forceLeave(sender.name, { prune: false }));
    expect((await settle()).views).toEqual(['heard 0, missed [0]']);
  });

  test('a member that loses its name is told that it gets no more events', async () => {
    const { cluster, sender } = await start();
    const twin = await cluster.boot(sender.name, '10.9.0.2', { resolveNameConflicts: true });
    const counts: number[] = [];
    twin.serf.onMissedEvents(({ count }) => counts.push(count));
    await cluster.join(sender.name, 'n1');
    await cluster.settled(twin.serf.stopped);
    expect(counts).toEqual([0]);
  });

  test('the event of a restarted seed is reported if the pool is too far ahead to take it', async () => {
    const { cluster, send, leave, sender, others, settle, reportsOf, watch } = await start(2);
    const [stayer] = others as [SerfMember];
    for (let i = 0; i < 600; i += 1) send(stayer, 'earlier');
    await leave(sender);
    const restarted = await cluster.boot(sender.name, sender.host);
    watch(restarted);
    send(restarted, 'e');
    await cluster.join(stayer.name, sender.name);
    expect((await settle()).views).toEqual(['heard 0, missed [1]']);
    expect(reportsOf(restarted, 'dropped')).toMatchObject([{ count: 1 }]);
  });

  test('a member that is alone drops nothing', async () => {
    const { send, leave, sender, settle } = await start(1);
    for (let i = 0; i < 600; i += 1) send(sender, 'e');
    await leave(sender);
    expect((await settle()).dropped).toEqual([]);
  });
});
