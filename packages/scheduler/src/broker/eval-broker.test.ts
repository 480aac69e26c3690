import { describe, expect, test } from '@jest/globals';
import type { Evaluation } from '@steppe/domain';
import { SeededRandom, SimClock } from '@steppe/testing';
import * as fc from 'fast-check';
import { evaluationOf } from '../testing/evaluation-of.js';
import { EvalBroker, FAILED_QUEUE, type EvalBrokerOptions } from './eval-broker.js';

const signal = new AbortController().signal;
const SERVICE = ['service'];

function setUp(options: EvalBrokerOptions = {}) {
  const clock = new SimClock();
  const indexes = new Map<string, number>();
  const broker = new EvalBroker(options, {
    clock,
    random: new SeededRandom(1),
    jobEvalIndex: (namespace, jobId) => indexes.get(`${namespace}/${jobId}`) ?? 0,
  });
  broker.setEnabled(true);
  const take = async (types: readonly string[] = SERVICE) => {
    const taken = broker.dequeue(types, { timeoutMs: 1, signal });
    await clock.advance(1);
    return taken;
  };
  const mustTake = async (types: readonly string[] = SERVICE) => {
    const delivery = await take(types);
    if (delivery === undefined) throw new Error(`nothing of ${types.join()} is ready`);
    return delivery;
  };
  const counts = () => {
    const { ready, unacked, pending, waiting, cancelable } = broker.stats();
    return { ready, unacked, pending, waiting, cancelable };
  };
  return { clock, broker, take, mustTake, counts, indexes };
}
const NOTHING = { ready: 0, unacked: 0, pending: 0, waiting: 0, cancelable: 0 };
const ofJob = (id: string, job: string, changes: Partial<Evaluation> = {}) =>
  evaluationOf(id, { jobId: job, ...changes });

describe('delivery', () => {
  test('delivers an evaluation unchanged, with a token and the index to wait for', async () => {
    const { broker, mustTake } = setUp();
    const evaluation = evaluationOf('a', { modifyIndex: 1_500 });
    broker.enqueue(evaluation);
    const delivery = await mustTake();
    expect(delivery).toEqual({ evaluation, token: expect.stringMatching(/./), waitIndex: 1_500 });
  });

  test('waits for the index of the newest evaluation of the job', async () => {
    const { broker, mustTake, indexes } = setUp();
    broker.enqueue(evaluationOf('a', { modifyIndex: 1_000 }));
    indexes.set('default/web', 1_000);
    const first = await mustTake();
    expect(first).toMatchObject({ evaluation: { id: 'a' }, waitIndex: 1_000 });
    broker.enqueue(evaluationOf('b', { modifyIndex: 2_000 }));
    indexes.set('default/web', 2_000);
    await broker.ack('a', first.token);
    expect(await mustTake()).toMatchObject({ evaluation: { id: 'b' }, waitIndex: 2_000 });
    // The worker that receives the evaluation of index 1,000 again needs everything written since.
    broker.enqueue(ofJob('c', 'other', { modifyIndex: 1_000 }));
    indexes.set('default/other', 3_000);
    expect(await mustTake()).toMatchObject({ evaluation: { id: 'c' }, waitIndex: 3_000 });
  });

  test('accepts and delivers nothing while disabled', async () => {
    const { broker, counts } = setUp();
    broker.setEnabled(false);
    broker.enqueue(evaluationOf('a'));
    expect(counts()).toEqual(NOTHING);
    await expect(broker.dequeue(SERVICE, { timeoutMs: 1, signal })).rejects.toThrow('eval broker disabled');
  });

  test('queues an evaluation once', () => {
    const { broker, counts } = setUp();
    broker.enqueue(evaluationOf('a'));
    broker.enqueue(evaluationOf('a'));
    expect(counts()).toEqual({ ...NOTHING, ready: 1 });
  });

  test('ignores calls with a wrong token', async () => {
    const { broker, mustTake, counts } = setUp();
    broker.enqueue(evaluationOf('a'));
    const { token } = await mustTake();
    await expect(broker.ack('a', 'wrong')).rejects.toThrow('Token does not match for Evaluation ID');
    await expect(broker.ack('b', token)).rejects.toThrow('Evaluation ID not found');
    expect(counts()).toEqual({ ...NOTHING, unacked: 1 });
    await broker.ack('a', token);
    expect(counts()).toEqual(NOTHING);
  });

  test('redelivers after nacks with a new token, first after one second, then after twenty', async () => {
    const { broker, clock, mustTake, take, counts } = setUp();
    broker.enqueue(evaluationOf('a'));
    const first = await mustTake();
    await broker.nack('a', first.token);
    expect(counts()).toEqual({ ...NOTHING, waiting: 1 });
    await clock.advance(900);
    expect(await take()).toBeUndefined();
    await clock.advance(100);
    const second = await mustTake();
    expect(second.token).not.toBe(first.token);
    await broker.nack('a', second.token);
    await clock.advance(19_000);
    expect(await take()).toBeUndefined();
    await clock.advance(1_000);
    expect((await mustTake()).evaluation.id).toBe('a');
  });

  test('returns nothing when the dequeue times out, and not earlier', async () => {
    const { broker, clock } = setUp();
    let isOver = false;
    const nothing = broker.dequeue(SERVICE, { timeoutMs: 5, signal }).finally(() => {
      isOver = true;
    });
    await clock.advance(4);
    expect(isOver).toBe(false);
    await clock.advance(1);
    expect(await nothing).toBeUndefined();
  });

  test('delivers the next evaluation to a dequeue without a timeout', async () => {
    const { broker, clock } = setUp();
    const forEver = broker.dequeue(SERVICE, { timeoutMs: 0, signal });
    await clock.advance(3_600_000);
    broker.enqueue(evaluationOf('a'));
    expect((await forEver)?.evaluation.id).toBe('a');
  });

  test('removes a waiting dequeue when its caller aborts', async () => {
    const { broker, clock } = setUp();
    const abort = new AbortController();
    const waiting = broker.dequeue(SERVICE, { timeoutMs: 500, signal: abort.signal });
    abort.abort();
    expect(await waiting).toBeUndefined();
    expect(clock.pending).toBe(0);
    expect(await broker.dequeue(SERVICE, { timeoutMs: 500, signal: abort.signal })).toBeUndefined();
  });
});

describe('order', () => {
  test('delivers higher priorities first, then older evaluations', async () => {
    const { broker, mustTake } = setUp();
    broker.enqueue(ofJob('p10', 'a', { priority: 10 }));
    broker.enqueue(ofJob('p30-young', 'b', { priority: 30, createIndex: 9 }));
    broker.enqueue(ofJob('p30-old', 'c', { priority: 30, createIndex: 2 }));
    broker.enqueue(ofJob('p20', 'd', { priority: 20 }));
    const order = [];
    for (let i = 0; i < 4; i += 1) order.push((await mustTake()).evaluation.id);
    expect(order).toEqual(['p30-old', 'p30-young', 'p20', 'p10']);
  });

  test('starves no type among equal priorities', async () => {
    const { broker, mustTake } = setUp();
    const served = new Set<string>();
    for (let i = 0; i < 40; i += 1) {
      broker.enqueue(ofJob(`s${i}`, `s${i}`));
      broker.enqueue(ofJob(`b${i}`, `b${i}`, { type: 'batch' }));
      served.add((await mustTake(['service', 'batch'])).evaluation.type);
    }
    expect(served).toEqual(new Set(['service', 'batch']));
  });

  test('serves the type whose first evaluation has the highest priority', async () => {
    const { broker, mustTake } = setUp();
    broker.enqueue(ofJob('s90', 'a', { priority: 90 }));
    broker.enqueue(ofJob('b40', 'b', { priority: 40, type: 'batch' }));
    broker.enqueue(ofJob('s1', 'c', { priority: 1 }));
    broker.enqueue(ofJob('b2', 'd', { priority: 2, type: 'batch' }));
    expect((await mustTake(['batch', 'service'])).evaluation.id).toBe('s90');
  });
});

describe('one evaluation per job at a time', () => {
  /** The evaluations of A are older, and therefore delivered first. */
  const fill = (broker: EvalBroker): void => {
    for (let i = 1; i <= 4; i += 1) {
      broker.enqueue(evaluationOf(`a${i}`, { namespace: 'A', createIndex: i, modifyIndex: i }));
    }
    for (let i = 1; i <= 3; i += 1) {
      broker.enqueue(evaluationOf(`b${i}`, { namespace: 'B', createIndex: 10 + i, modifyIndex: 10 + i }));
    }
  };

  test('keeps the others pending, then promotes the newest and makes the rest cancelable', async () => {
    const { broker, mustTake, counts } = setUp();
    fill(broker);
    expect(counts()).toEqual({ ...NOTHING, ready: 2, pending: 5 });
    const { evaluation, token } = await mustTake();
    expect(evaluation.id).toBe('a1');
    await broker.ack('a1', token);
    expect(counts()).toEqual({ ...NOTHING, ready: 2, pending: 2, cancelable: 2 });
    expect((await mustTake()).evaluation.id).toBe('a4');
    expect(
      broker
        .takeCancelable(9)
        .map(({ id }) => id)
        .toSorted(),
    ).toEqual(['a2', 'a3']);
  });

  test('promotes the evaluation of a job that was written last, in whatever order they were enqueued', async () => {
    const { broker, mustTake, counts } = setUp();
    broker.enqueue(evaluationOf('first', { modifyIndex: 1 }));
    const { token } = await mustTake();
    for (const i of [3, 9, 1, 7, 10, 2, 8, 4, 6, 5]) broker.enqueue(evaluationOf(`e${i}`, { modifyIndex: 10 + i }));
    expect(counts()).toEqual({ ...NOTHING, unacked: 1, pending: 10 });
    await broker.ack('first', token);
    expect(counts()).toEqual({ ...NOTHING, ready: 1, cancelable: 9 });
    expect((await mustTake()).evaluation.id).toBe('e10');
  });

  test('hands out cancelable evaluations in batches', async () => {
    const { broker, mustTake } = setUp();
    for (let i = 0; i <= 21; i += 1) broker.enqueue(evaluationOf(`e${i}`, { modifyIndex: i }));
    const { evaluation, token } = await mustTake();
    await broker.ack(evaluation.id, token);
    expect(broker.stats().cancelable).toBe(20);
    expect(broker.takeCancelable(10)).toHaveLength(10);
    expect(broker.stats().cancelable).toBe(10);
  });

  test('forgets everything when disabled', async () => {
    const { broker, clock, mustTake, counts } = setUp();
    fill(broker);
    broker.enqueue(ofJob('late', 'other', { waitMs: 5_000 }));
    await mustTake();
    expect(counts()).toEqual({ ...NOTHING, ready: 1, unacked: 1, pending: 5, waiting: 1 });
    const waiting = broker.dequeue(['batch'], { timeoutMs: 0, signal });
    broker.setEnabled(false);
    await expect(waiting).rejects.toThrow('eval broker disabled');
    expect(counts()).toEqual(NOTHING);
    expect(clock.pending).toBe(0);
    broker.setEnabled(true);
    expect(counts()).toEqual(NOTHING);
  });
});

describe('nack timeout', () => {
  test('redelivers an evaluation that is held too long', async () => {
    const { broker, clock, mustTake } = setUp();
    broker.enqueue(evaluationOf('a'));
    const first = await mustTake();
    await clock.advance(61_001);
    const second = await mustTake();
    expect(second.token).not.toBe(first.token);
    await expect(broker.ack('a', first.token)).rejects.toThrow('Token does not match');
  });

  test('restarts on a reset', async () => {
    const { broker, clock, mustTake } = setUp();
    broker.enqueue(evaluationOf('a'));
    const { token } = await mustTake();
    await clock.advance(30_000);
    broker.resetNackTimer('a', token);
    await clock.advance(59_999);
    expect(broker.outstanding('a')).toBe(token);
    await clock.advance(1);
    expect(broker.outstanding('a')).toBeUndefined();
  });

  test('does not run while paused', async () => {
    const { broker, clock, mustTake } = setUp();
    broker.enqueue(evaluationOf('a'));
    const { token } = await mustTake();
    broker.pauseNackTimer('a', token);
    await clock.advance(120_000);
    expect(broker.outstanding('a')).toBe(token);
    broker.resetNackTimer('a', token);
    await clock.advance(59_999);
    expect(broker.outstanding('a')).toBe(token);
    await clock.advance(1);
    expect(broker.outstanding('a')).toBeUndefined();
  });

  test('can be changed only by the holder', async () => {
    const { broker, mustTake } = setUp();
    broker.enqueue(evaluationOf('a'));
    await mustTake();
    expect(() => broker.resetNackTimer('a', 'x')).toThrow('evaluation token does not match');
    expect(() => broker.pauseNackTimer('b', 'x')).toThrow('evaluation is not outstanding');
  });
});

describe('the delivery limit', () => {
  const deliver = async ({ broker, clock, mustTake }: ReturnType<typeof setUp>, times: number): Promise<void> => {
    for (let i = 0; i < times; i += 1) {
      const { token } = await mustTake();
      await broker.nack('a', token);
      await clock.advance(60_000);
    }
  };

  test('moves an evaluation to the failed queue after three failures', async () => {
    const context = setUp();
    context.broker.enqueue(evaluationOf('a'));
    await deliver(context, 3);
    expect(await context.take()).toBeUndefined();
    expect((await context.mustTake([FAILED_QUEUE])).evaluation.id).toBe('a');
  });

  test('keeps an evaluation out of the failed queue if its third delivery succeeds', async () => {
    const context = setUp();
    context.broker.enqueue(evaluationOf('a'));
    await deliver(context, 2);
    const { token } = await context.mustTake();
    await context.broker.ack('a', token);
    expect(await context.take([FAILED_QUEUE])).toBeUndefined();
    expect(context.counts()).toEqual(NOTHING);
  });
});

describe('delayed evaluations', () => {
  test('delivers a delayed evaluation once its delay is over', async () => {
    const { broker, clock, counts } = setUp();
    broker.enqueue(evaluationOf('a', { waitMs: 10 }));
    expect(counts()).toEqual({ ...NOTHING, waiting: 1 });
    await clock.advance(10);
    expect(counts()).toEqual({ ...NOTHING, ready: 1 });
  });

  test('delivers each evaluation at its own time, and overdue ones at once', async () => {
    const { broker, clock } = setUp();
    const now = clock.now();
    for (const ms of [30, 20, 10, -5]) broker.enqueue(ofJob(`e${ms}`, `j${ms}`, { waitUntilMs: now + ms }));
    const order = [];
    for (let i = 0; i < 4; i += 1) {
      const delivery = broker.dequeue(SERVICE, { timeoutMs: 0, signal });
      await clock.advance(10);
      order.push((await delivery)?.evaluation.id);
    }
    expect(order).toEqual(['e-5', 'e10', 'e20', 'e30']);
  });

  test('does not deliver early an evaluation that is due in months', async () => {
    const { broker, clock, counts } = setUp();
    const day = 24 * 3_600_000;
    broker.enqueue(evaluationOf('a', { waitUntilMs: clock.now() + 2 * day }));
    await clock.advance(2 * day - 1);
    expect(counts()).toEqual({ ...NOTHING, waiting: 1 });
    await clock.advance(1);
    expect(counts()).toEqual({ ...NOTHING, ready: 1 });
  });
});

test('enqueues an evaluation again for its holder after an ack, but not after a nack', async () => {
  const { broker, clock, mustTake, counts } = setUp();
  broker.enqueue(evaluationOf('a'));
  const first = await mustTake();
  broker.enqueue(evaluationOf('a', { modifyIndex: 7 }), first.token);
  broker.enqueue(evaluationOf('a', { modifyIndex: 9 }), 'wrong');
  await broker.ack('a', first.token);
  const second = await mustTake();
  expect(second.evaluation.modifyIndex).toBe(7);
  broker.enqueue(evaluationOf('a', { modifyIndex: 8 }), second.token);
  await broker.nack('a', second.token);
  expect(counts()).toEqual({ ...NOTHING, waiting: 1 });
  await clock.advance(1_000);
  const third = await mustTake();
  expect(third.evaluation.modifyIndex).toBe(7);
  await broker.ack('a', third.token);
  expect(counts()).toEqual(NOTHING);
});

test('keeps every evaluation in one place and at most one per job in progress, whatever happens', async () => {
  type Step = { readonly kind: 'enqueue' | 'take' | 'ack' | 'nack' | 'wait' | 'cancel'; readonly n: number };
  const step: fc.Arbitrary<Step> = fc.record({
    kind: fc.constantFrom('enqueue', 'enqueue', 'take', 'take', 'ack', 'nack', 'wait', 'cancel'),
    n: fc.nat({ max: 20 }),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 60 }), async (steps) => {
      const { broker, clock, take } = setUp();
      const held: { readonly id: string; readonly token: string; readonly job: string }[] = [];
      let gone = 0;
      let added = 0;
      for (const { kind, n } of steps) {
        if (kind === 'enqueue') {
          added += 1;
          broker.enqueue(ofJob(`e${added}`, `j${n % 3}`, { modifyIndex: added, waitMs: n === 0 ? 50 : 0 }));
        } else if (kind === 'take') {
          const delivery = await take(['service', FAILED_QUEUE]);
          if (delivery === undefined) continue;
          const { evaluation, token } = delivery;
          expect(held.some(({ job }) => job === evaluation.jobId)).toBe(false);
          held.push({ id: evaluation.id, token, job: evaluation.jobId });
        } else if (kind === 'ack' || kind === 'nack') {
          const [one] = held.splice(n % Math.max(1, held.length), 1);
          if (one === undefined) continue;
          await broker[kind](one.id, one.token);
          if (kind === 'ack') gone += 1;
        } else if (kind === 'cancel') gone += broker.takeCancelable(n).length;
        else await clock.advance(n * 10);
        const { ready, unacked, pending, waiting, cancelable } = broker.stats();
        expect(unacked).toBe(held.length);
        expect(ready + unacked + pending + waiting + cancelable + gone).toBe(added);
      }
    }),
    { numRuns: 150 },
  );
});

describe('when a node opens', () => {
  function open(broker: EvalBroker, nodeId: string, modifyIndex = 1) {
    const evaluation = ofJob(nodeId, 'logs', { type: 'system', priority: 50, nodeId, modifyIndex });
    broker.opening.add(evaluation);
    broker.enqueue(evaluation);
  }

  test('work of the same or a lower priority waits for the system jobs of every such node', async () => {
    const { broker, take, mustTake } = setUp();
    broker.enqueue(ofJob('same', 'same', { priority: 50 }));
    open(broker, 'n1');
    broker.enqueue(ofJob('higher', 'higher', { priority: 51 }));
    expect([(await take())?.evaluation.id, await take()]).toEqual(['higher', undefined]);
    const first = await mustTake(['system']);
    open(broker, 'n2', 2);
    await broker.ack('n1', first.token);
    const holds = (nodeId: string) => broker.opening.holds({ type: 'batch', priority: 1 }, [nodeId]);
    expect([await take(), holds('n1'), holds('n2')]).toEqual([undefined, false, true]);
    await broker.ack('n2', (await mustTake(['system'])).token);
    expect((await take())?.evaluation.id).toBe('same');
  });

  test('no work waits for more than five seconds, although nodes keep opening', async () => {
    const { broker, clock, take } = setUp();
    open(broker, 'n1');
    broker.enqueue(ofJob('same', 'same', { priority: 50 }));
    await clock.advance(5_000);
    open(broker, 'n2');
    expect((await take())?.evaluation.id).toBe('same');
  });

  test('a new term does not inherit the work that waited', async () => {
    const { broker, clock, counts } = setUp();
    open(broker, 'n1');
    broker.enqueue(ofJob('same', 'same', { priority: 50 }));
    broker.setEnabled(false);
    expect([counts(), clock.pending]).toEqual([NOTHING, 0]);
  });
});

describe('a worker of another server', () => {
  const standBy = (broker: EvalBroker) => {
    const taken: string[] = [];
    void broker
      .dequeue(SERVICE, { timeoutMs: 0, signal, isStandby: true })
      .then((each) => taken.push(each?.evaluation.id ?? ''));
    return taken;
  };

  test('leaves an evaluation to a worker of the leader, although it has asked first', async () => {
    const { broker } = setUp();
    const taken = standBy(broker);
    const own = broker.dequeue(SERVICE, { timeoutMs: 0, signal });
    broker.enqueue(ofJob('a', 'a'));
    expect([(await own)?.evaluation.id, taken]).toEqual(['a', []]);
  });

  test('of another server must ask again after a long wait, because it may have died', async () => {
    const { broker, clock } = setUp();
    const ask = () => broker.dequeue(SERVICE, { timeoutMs: 20_000, signal, isStandby: true, isRemote: true });
    const old = ask();
    await clock.advance(1_000);
    broker.enqueue(ofJob('a', 'a'));
    expect([await old, (await ask())?.evaluation.id]).toEqual([undefined, 'a']);
  });

  test('gets it at once if no worker of the leader takes that type', async () => {
    const { broker, clock, take } = setUp();
    await take(['batch']);
    const taken = standBy(broker);
    broker.enqueue(ofJob('a', 'a'));
    await clock.advance(0);
    expect(taken).toEqual(['a']);
  });

  test('gets it when the workers of the leader are busy with others', async () => {
    const { broker, clock, mustTake } = setUp();
    for (const id of ['a', 'b']) broker.enqueue(ofJob(id, id));
    await mustTake();
    const taken = standBy(broker);
    await clock.advance(90);
    expect(taken).toEqual([]);
    await clock.advance(20);
    expect(taken).toEqual(['b']);
  });

  test('helps with a backlog that they do not clear', async () => {
    const { broker, clock, mustTake } = setUp();
    for (let at = 0; at < 100; at += 1) broker.enqueue(ofJob(`e${at}`, `job-${at}`, { createIndex: at }));
    await mustTake();
    const taken = standBy(broker);
    const work = async (rounds: number) => {
      for (let left = rounds; left > 0; left -= 1) {
        await mustTake();
        await clock.advance(49);
      }
    };
    await work(38);
    expect(taken).toEqual([]);
    await work(5);
    expect(taken).toHaveLength(1);
  });
});
