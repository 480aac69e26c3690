import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { createLifecycle, Logger } from '@steppe/runtime/di';
import { closedPort, eventually, ownLoopbackHost, RecordingLogger } from '@steppe/testing';
import { Container } from 'inversify';
import { createMember } from './create-member.js';
import { gossipModule, GossipPoolOptions, MemberGuard, Membership, PoolMember } from './di/index.js';
import { NetTransport } from './transport/net-transport.js';

const keyOf = (byte: number): string => Buffer.alloc(32, byte).toString('base64');

const members: PoolMember[] = [];
afterEach(async () => void (await Promise.all(members.splice(0).map((member) => member.stop()))));

/** Without probes, a busy machine cannot make a member fail. */
const timing = { pushPullIntervalMs: 1_000, probeIntervalMs: 600_000, gossipIntervalMs: 20, leavePropagateDelayMs: 50 };

function wire(options?: GossipPoolOptions): Container {
  const container = new Container();
  container.load(gossipModule);
  if (options !== undefined) container.bind(GossipPoolOptions).toConstantValue(options);
  return container;
}

async function startInContainer(options: GossipPoolOptions): Promise<PoolMember> {
  const container = wire(options);
  await createLifecycle(container).start();
  return container.get(PoolMember);
}

describe.each([
  ['createMember', createMember],
  ['gossipModule', startInContainer],
])('%s', (_, create) => {
  async function start(options: GossipPoolOptions = {}): Promise<PoolMember> {
    const member = await create({ timing, onError: () => undefined, ...options });
    members.push(member);
    return member;
  }

  test('members join with a key, exchange events and tags, and leave', async () => {
    const first = await start({ encryptKey: keyOf(1) });
    const changes: string[] = [];
    const heard: string[] = [];
    first.onMemberChange(({ type }) => changes.push(type));
    first.on('greeting', (payload) => heard.push(payload.toString()));
    const second = await start({ encryptKey: `${keyOf(1)}\n`, join: [first.address] });
    second.send('other');
    second.send('greeting', 'hello');
    // On a busy machine the wait for the broadcast can time out, although the tags spread.
    await second.setTags({ role: 'cache' }).catch(() => undefined);
    const seen = () => first.members().find(({ name }) => name === second.name);
    await eventually(() => expect([heard, seen()?.tags]).toEqual([['hello'], { role: 'cache' }]));
    await Promise.all([second.leave(), second.leave()]);
    await second.leave();
    await eventually(() => expect(changes).toContain('member-leave'));
  });

  test('a burst is reported as missed', async () => {
    const first = await start();
    const second = await start({ join: [first.address] });
    let missed = 0;
    second.onMissedEvents(({ count }) => (missed += count));
    for (let i = 0; i < 2_000; i += 1) first.send('invalidate', `${i}`);
    await eventually(() => expect(missed).toBeGreaterThan(0));
  });

  test('losses that have no listener are an error, once', async () => {
    const onError = jest.fn();
    const member = await start({ onError });
    await start({ join: [member.address] });
    for (let i = 0; i < 600; i += 1) member.send('invalidate');
    await member.stop();
    expect(onError.mock.calls).toMatchObject([
      [{ code: 'GOSSIP_EVENTS_LOST', message: expect.stringContaining('onDroppedEvents') }],
    ]);
  });

  test('a join with the wrong key fails and names the address', async () => {
    const first = await start({ encryptKey: keyOf(1) });
    await expect(start({ encryptKey: keyOf(2), join: [first.address] })).rejects.toMatchObject({
      detail: { code: 'GOSSIP_JOIN_FAILED' },
      message: expect.stringContaining(first.address),
    });
  });

  test('the exception of a listener becomes a process warning with its stack, and later listeners run', async () => {
    const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    const member = await create({});
    members.push(member);
    const later = jest.fn();
    member.on('greeting', function brokenListener() {
      throw new Error('oops');
    });
    member.on('greeting', later);
    member.send('greeting');
    const detail = expect.stringContaining('brokenListener');
    await eventually(() =>
      expect(warn.mock.calls).toEqual([['a listener failed: oops', { type: 'GossipWarning', detail }]]),
    );
    expect(later).toHaveBeenCalledTimes(1);
    warn.mockRestore();
  });

  test('onError gets the exceptions of every kind of listener', async () => {
    const errors = new Set<unknown>();
    const member = await start({ onError: (error) => errors.add((error as Error).message) });
    const failing = (kind: string) => (): never => {
      throw new Error(kind);
    };
    member.onMemberChange(failing('change'));
    member.onDroppedEvents(failing('dropped'));
    await start({ join: [member.address] });
    for (let i = 0; i < 5_000; i += 1) member.send('burst', `${i}`);
    await eventually(() => expect(errors).toEqual(new Set(['change', 'dropped'])));
  });

  test('a name that is taken fails the join without waiting, and its owner is told', async () => {
    const errors: unknown[] = [];
    const owner = await start({ name: 'alder', onError: (error) => errors.push(error) });
    const other = await start({ join: [owner.address] });
    for (const seed of [other, owner]) {
      await expect(start({ name: 'alder', join: [seed.address], waitForSeedMs: 600_000 })).rejects.toMatchObject({
        detail: { code: 'GOSSIP_NAME_TAKEN', address: owner.address, isAlive: true },
      });
    }
    await eventually(() => expect(errors.at(-1)).toMatchObject({ code: 'GOSSIP_NAME_TAKEN' }));
  });

  test('the name of a failed member is taken, and that of one that has left is free', async () => {
    const seed = await start({ timing: { probeIntervalMs: 100, probeTimeoutMs: 50, gossipToTheDeadMs: 600_000 } });
    const statusOf = (name: string) => seed.members().find((member) => member.name === name)?.status;
    const crashed = await start({ name: 'crashed', join: [seed.address] });
    const spare = await start({ name: 'crashed' });
    await crashed.stop();
    await eventually(() => expect(statusOf('crashed')).toBe('failed'));
    await expect(spare.join([seed.address])).rejects.toMatchObject({
      detail: { code: 'GOSSIP_NAME_TAKEN', isAlive: false },
    });
    const calm = await start();
    await (await start({ name: 'polite', join: [calm.address] })).leave();
    await eventually(() => expect(calm.members().map(({ status }) => status)).toContain('left'));
    expect((await start({ name: 'polite', join: [calm.address] })).members()).toHaveLength(2);
  });

  /** On the default host, any other member could get its port, and answer in its place. */
  async function stoppedSeed(): Promise<PoolMember> {
    const seed = await start({ host: ownLoopbackHost() });
    await seed.stop();
    return seed;
  }

  test('a member waits for a seed that starts later', async () => {
    const { address } = await stoppedSeed();
    const logger = new RecordingLogger();
    const waiting = start({ join: [address], waitForSeedMs: Number.POSITIVE_INFINITY, logger });
    await eventually(() => expect(logger.messages('warn')).toContain('waiting for a seed'));
    const [host = '', port] = address.split(':');
    await start({ host, port: Number(port) });
    expect((await waiting).members()).toHaveLength(2);
  });

  test('the wait for a seed ends at its limit, or with its signal', async () => {
    const { address } = await stoppedSeed();
    await expect(start({ join: [address], waitForSeedMs: 50 })).rejects.toThrow(/no seed answered within 50 ms: .*127/);
    const aborting = new AbortController();
    const waiting = start({ join: [address], waitForSeedMs: 600_000, signal: aborting.signal });
    aborting.abort(new Error('shutting down'));
    await expect(waiting).rejects.toThrow('shutting down');
  });

  test.each<[GossipPoolOptions, string]>([
    [{ encryptKey: '' }, 'encryptKey must be 16, 24 or 32 bytes in base64'],
    [{ encryptKey: 'secret!' }, 'encryptKey must be 16, 24 or 32 bytes in base64'],
    [{ waitForSeedMs: -1 }, 'waitForSeedMs must be at least 0'],
    [{ join: ['127.0.0.1:0'], waitForSeedMs: Number.POSITIVE_INFINITY }, 'invalid port 0'],
    [{ name: '' }, 'name must have 1 to 128 bytes'],
    [{ tags: { port: 80 as never } }, 'the tag port must be a string'],
    [{ join: '127.0.0.1' as never }, 'join must be of type array'],
    [{ join: ['127.0.0.1:0'] }, 'invalid port 0'],
    [{ tags: { long: 'x'.repeat(600) } }, 'exceeds limit of 512 bytes'],
  ])('%j is refused', async (options, message) => {
    await expect(start(options)).rejects.toThrow(message);
  });

  test('a member that other machines can reach needs a key', async () => {
    await expect(start({ host: '0.0.0.0', advertiseHost: '127.0.0.1' })).rejects.toThrow('needs encryptKey');
  });

  test.each([
    [{}, ['new']],
    [{ ignoreOldEvents: false }, ['old', 'new']],
  ])('a newcomer with the options %j hears %j', async (options, expected) => {
    const seed = await start();
    seed.send('news', 'old');
    const newcomer = await start({ ...options, join: [seed.address] });
    const heard: string[] = [];
    newcomer.on('news', (payload) => heard.push(payload.toString()));
    seed.send('news', 'new');
    await eventually(() => expect(seed.serf.stats()['event_queue']).toBe('0'));
    await eventually(() => expect(heard).toEqual(expected));
  });

  test('many addresses are dialled a few at a time, also by several joins, and the error stays short', async () => {
    const member = await start();
    const open = { now: 0, most: 0 };
    const dial = jest.spyOn(NetTransport.prototype, 'dial').mockImplementation((_to, _options, events) => {
      open.now += 1;
      open.most = Math.max(open.most, open.now);
      setImmediate(() => {
        open.now -= 1;
        events.onError(new Error('refused'));
      });
      return () => undefined;
    });
    const addresses = Array<string>(500).fill(await closedPort());
    await expect(member.join(addresses)).rejects.toThrow('refused; and 490 more');
    expect(open.most).toBe(64);
    await Promise.allSettled([1, 2, 3].map(() => member.join(addresses)));
    expect(open.most).toBe(128);
    dial.mockRestore();
  });
});

describe('in a container', () => {
  test('the member needs no binding, and takes listeners before its start', async () => {
    const container = wire();
    const lifecycle = createLifecycle(container);
    const member = container.get(PoolMember);
    const listener = jest.fn();
    member.on('greeting', listener);
    expect(() => member.send('greeting')).toThrow('it has not been started');
    await lifecycle.start();
    member.send('greeting');
    expect(listener).toHaveBeenCalledTimes(1);
    expect(container.get(Membership).members()).toBe(member.members());
    await lifecycle.stop();
    expect(() => member.send('greeting')).toThrow('not running');
  });

  test.each([
    [{}, 'left'],
    [{ leaveOnStop: false }, 'alive'],
  ])('after a stop with the options %j, the pool sees the member as %s', async (options, status) => {
    const seed = await createMember({ timing });
    members.push(seed);
    const lifecycle = createLifecycle(wire({ ...options, timing, name: 'birch', join: [seed.address] }));
    await lifecycle.start();
    await lifecycle.stop();
    await eventually(() => expect(seed.members().find(({ name }) => name === 'birch')?.status).toBe(status));
  });

  test('an event arrives although the lifecycle stops right after it was sent', async () => {
    const seed = await createMember({ timing });
    members.push(seed);
    const listener = jest.fn();
    seed.on('farewell', listener);
    const container = wire({ timing, join: [seed.address] });
    const lifecycle = createLifecycle(container);
    await lifecycle.start();
    container.get(PoolMember).send('farewell');
    await lifecycle.stop();
    expect(listener).toHaveBeenCalledTimes(1);
  });

  test('the stop of the lifecycle ends the wait for a seed', async () => {
    const logger = new RecordingLogger();
    const container = wire({ join: [await closedPort()], waitForSeedMs: Number.POSITIVE_INFINITY });
    container.bind(Logger).toConstantValue(logger);
    const lifecycle = createLifecycle(container);
    const starting = lifecycle.start().catch((error: unknown) => error);
    await eventually(() => expect(logger.messages('warn')).toContain('waiting for a seed'));
    await lifecycle.stop();
    expect(await starting).toMatchObject({ message: expect.stringContaining('stopping') });
  });

  test('the bound guard decides who may join', async () => {
    const seed = await createMember({ name: 'stranger' });
    members.push(seed);
    const container = wire({ join: [seed.address] });
    container.bind(MemberGuard).toConstantValue(({ name }) => (name === 'stranger' ? 'no strangers' : undefined));
    await expect(createLifecycle(container).start()).rejects.toThrow('no strangers');
  });
});
