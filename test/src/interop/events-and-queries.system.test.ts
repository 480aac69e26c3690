// @needs real-time
import { afterEach, expect, test } from '@jest/globals';
import { eventually, SerfAgent } from '@steppe/testing';
import { allSee, alive, Started } from './pool.js';
import { describeWithSerf } from './describe-with-serf.js';
import { SteppeMember } from './steppe-member.js';

const started = new Started();
afterEach(() => started.endAll());

const bytes = (text: string): Uint8Array => Buffer.from(text);

/** Starts a pool of two real agents and one Steppe member, which answers the query `load` with its name. */
async function pool(tags: Readonly<Record<string, string>> = {}) {
  const [a, b] = await Promise.all([
    SerfAgent.start('r1', ['-tag', 'zone=east', '-event-handler=query:load=echo r1']),
    SerfAgent.start('r2', ['-tag', 'zone=west', '-event-handler=query:load=echo r2']),
  ]);
  const s = await SteppeMember.start('s', { tags });
  for (const member of [a, b, s]) started.add(member);
  s.serf.onEvent((event) => {
    if (event.type === 'query' && event.name === 'load') event.respond(bytes('from s'));
  });
  await b.run('join', a.address);
  await s.join(a.host);
  await allSee([a, b, s], alive('r1', 'r2', 's'));
  return { a, b, s };
}

/** Counts events in the log. The agent's loggers write concurrently, so a line may lack its line break. */
const receivedBy = (agent: SerfAgent, event: string): number =>
  agent.program.output.match(new RegExp(`agent: Received event: user-event: ${event}(?![\\w-])`, 'g'))?.length ?? 0;

describeWithSerf('events and queries with real serf agents', () => {
  test('events of both kinds reach every member once', async () => {
    const { a, b, s } = await pool();
    const names = Array.from({ length: 20 }, (_, i) => `n${i}`);
    for (const name of names) {
      await a.run('event', '-coalesce=false', `real-${name}`, name);
      s.serf.userEvent(`ours-${name}`, bytes(name));
    }
    const all = names.flatMap((name) => [`real-${name}`, `ours-${name}`]).toSorted();
    await eventually(() => expect(s.userEvents().toSorted()).toEqual(all));
    for (const agent of [a, b]) {
      await eventually(() => expect(all.filter((name) => receivedBy(agent, name) !== 1)).toEqual([]));
    }
  });

  test('equal events of two members of Steppe reach both, and serf once', async () => {
    const { a, s } = await pool();
    const other = await SteppeMember.start('other');
    started.add(other);
    await other.join(a.host);
    for (const { serf } of [s, other]) serf.userEvent('same', bytes('key'));
    await eventually(() => expect(receivedBy(a, 'same')).toBe(1));
    // The push/pull of serf replays the event without its sender.
    for (const member of [s, other]) await member.join(a.host);
    await s.serf.join([other.address]);
    await eventually(() => expect([...s.userEvents(), ...other.userEvents()]).toEqual(Array(4).fill('same')));
  });

  test('a member that leaves hands its events over to serf, which sees it as left', async () => {
    const { a, b, s } = await pool();
    const dropped: number[] = [];
    s.serf.onDroppedEvents(({ count }) => dropped.push(count));
    // More than gossip can send during the departure.
    for (let i = 0; i < 500; i += 1) s.serf.userEvent('last', Buffer.alloc(400, i));
    await s.leave();
    await allSee([a, b], { ...alive('r1', 'r2'), s: 'left' });
    await eventually(() => expect([receivedBy(a, 'last'), receivedBy(b, 'last'), dropped]).toEqual([500, 500, []]));
  });

  test('events before a join are replayed, or suppressed if old events are disabled', async () => {
    const { a, s } = await pool();
    await a.run('event', '-coalesce=false', 'deploy', 'v1');
    await eventually(() => expect(s.userEvents()).toEqual(['deploy']));
    const [eager, late] = [await SteppeMember.start('eager'), await SteppeMember.start('late')];
    for (const member of [eager, late]) started.add(member);
    await eager.serf.join([{ host: a.host, port: s.address.port }], { ignoreOldEvents: false });
    await late.serf.join([{ host: a.host, port: s.address.port }], { ignoreOldEvents: true });
    await eventually(() => expect(eager.userEvents()).toEqual(['deploy']));
    s.serf.userEvent('marker', bytes(''));
    await eventually(() => expect(late.userEvents()).toContain('marker'));
    expect(late.userEvents()).not.toContain('deploy');
  });

  test('serf accepts a push/pull with fingerprints, and a member that joins through serf is told of lost events', async () => {
    const [a, s, late] = [await SerfAgent.start('r1'), await SteppeMember.start('s'), await SteppeMember.start('late')];
    for (const member of [a, s, late]) started.add(member);
    for (let i = 1; i <= 600; i += 1) s.serf.userEvent(`e${i}`, bytes(''));
    await s.join(a.host);
    // Gossip sends the newest events first, so this one comes with the push/pull.
    await eventually(() => expect(receivedBy(a, 'e100')).toBe(1));
    expect(a.program.output).not.toContain('Failed to decode');
    let missed = 0;
    late.serf.onMissedEvents(({ count }) => (missed += count));
    await late.serf.join([{ host: a.host, port: s.address.port }], { ignoreOldEvents: false });
    await eventually(() => expect(missed).toBe(600 - 512));
  });

  test('queries are acknowledged and answered in both directions', async () => {
    const { a, s } = await pool({ zone: 'east' });
    // Queries are repeated, because gossip may miss a member and answers after the timeout are dropped.
    await eventually(async () => {
      const asked = JSON.parse(await a.run('query', '-format=json', '-timeout=3s', 'load', 'now')) as {
        readonly Acks: readonly string[];
        readonly Responses: Readonly<Record<string, string>>;
      };
      expect(asked.Acks.toSorted()).toEqual(['r1', 'r2', 's']);
      expect(asked.Responses).toMatchObject({ s: 'from s' });
    });

    await eventually(async () => {
      const { acks, responses } = await s.serf.query('load', bytes('now'), { ack: true, timeoutMs: 3_000 }).done;
      expect([...acks].toSorted()).toEqual(['r1', 'r2', 's']);
      expect(
        Object.fromEntries([...responses].map(([name, payload]) => [name, Buffer.from(payload).toString()])),
      ).toEqual({ r1: 'r1\n', r2: 'r2\n', s: 'from s' });
    });
  });

  test('queries support node filters, tag filters and relays', async () => {
    const { a, b, s } = await pool({ zone: 'east' });
    const asJson = async (...args: readonly string[]) =>
      JSON.parse(await a.run('query', '-format=json', '-timeout=2s', ...args, 'load', 'x')) as {
        readonly Acks: readonly string[];
        readonly Responses: Readonly<Record<string, string>>;
      };
    await eventually(async () => expect((await asJson('-node=s')).Acks).toEqual(['s']));
    await eventually(async () => expect((await asJson('-tag', 'zone=^ea')).Acks.toSorted()).toEqual(['r1', 's']));
    await eventually(async () =>
      expect((await asJson('-relay-factor=2', '-node=s')).Responses).toEqual({ s: 'from s' }),
    );

    const ask = async (options: Parameters<SteppeMember['serf']['query']>[2]) =>
      [...(await s.serf.query('load', bytes('x'), { timeoutMs: 2_000, ...options }).done).responses.keys()].toSorted();
    await eventually(async () => expect(await ask({ filters: [{ type: 'node', names: ['r2'] }] })).toEqual(['r2']));
    await eventually(async () =>
      expect(await ask({ filters: [{ type: 'tag', tag: 'zone', expression: '^west$' }] })).toEqual(['r2']),
    );
    await eventually(async () => expect(await ask({ relayFactor: 2 })).toEqual(['r1', 'r2', 's']));
    expect(b.program.output).not.toMatch(/panic|Failed to decode/);
  });

  test('a reachability test finds the Steppe member', async () => {
    const { a } = await pool();
    await eventually(async () =>
      expect(await a.run('reachability')).toContain('Successfully contacted all live nodes'),
    );
  });

  test('both kinds estimate the round-trip time between them', async () => {
    const { a, s } = await pool();
    await eventually(async () => {
      expect(s.serf.rttMs('s', 'r1')).toBeGreaterThan(0);
      expect(await a.run('rtt', 's', 'r1')).toMatch(/rtt: [\d.]+ ms/);
    });
  });
});
