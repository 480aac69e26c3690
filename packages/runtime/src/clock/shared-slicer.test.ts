import { describe, expect, test } from '@jest/globals';
import { SharedSlicer } from './shared-slicer.js';
import { runSync, SharedSteps, type Steps } from './steps.js';

/** A slicer whose time passes only while work runs. */
class Fixture {
  nowMs = 0;
  readonly slicer = new SharedSlicer({ monotonic: () => this.nowMs });

  *work(ms: number): Steps<number> {
    for (let left = ms; left > 0; left -= 0.25) {
      this.nowMs += 0.25;
      yield;
    }
    return this.nowMs;
  }

  /** The most work that one turn of the event loop does until everything has ended. */
  async longestTurn(all: readonly (number | Promise<number>)[]): Promise<number> {
    const run = { isOver: false };
    const ended = Promise.all(all.map(async (each) => each)).finally(() => (run.isOver = true));
    let longest = this.nowMs;
    while (!run.isOver) {
      const before = this.nowMs;
      await new Promise((resolve) => setImmediate(resolve));
      longest = Math.max(longest, this.nowMs - before);
    }
    await ended;
    return longest;
  }
}

describe('a shared slicer', () => {
  test('runs short work at once, without reading its signal', () => {
    const fixture = new Fixture();
    const options = {
      get signal(): AbortSignal {
        throw new Error('not needed');
      },
    };
    expect(fixture.slicer.run(fixture.work(1), options)).toBe(1);
  });

  test.each([
    ['long', 8],
    ['late', 40],
  ] as const)('limits a turn of %s work to %i ms, however many callers there are', async (lane, ms) => {
    const fixture = new Fixture();
    const all = Array.from({ length: 200 }, () => fixture.slicer.run(fixture.work(3), { lane }));
    expect(await fixture.longestTurn(all)).toBe(ms);
    expect(fixture.nowMs).toBe(600);
  });

  test('does not make short and live work wait for all long work', async () => {
    const fixture = new Fixture();
    const { slicer } = fixture;
    const long = Array.from({ length: 200 }, async () => slicer.run(fixture.work(3), { lane: 'long' }));
    const [short, live] = [slicer.run(fixture.work(0.5)), slicer.run(fixture.work(10), { lane: 'live' })];
    expect(await short).toBeLessThan(10);
    expect(await live).toBeLessThan(30);
    await Promise.all(long);
  });

  test('gives extra time to the calls of nodes and to late work, without stopping other work', async () => {
    const order: string[] = [];
    const slicer = new SharedSlicer({ monotonic: () => order.length });
    const lanes = ['long', 'live', 'late', 'rpc'] as const;
    await Promise.all(
      lanes.flatMap((lane) => Array.from({ length: 100 }, () => slicer.next(lane).then(() => order.push(lane)))),
    );
    const twoTurns = order.slice(0, 128);
    expect(lanes.map((lane) => twoTurns.filter((each) => each === lane).length)).toEqual([4, 4, 68, 52]);
  });

  test('gives each account an equal share, however much work it has', async () => {
    const fixture = new Fixture();
    const start = async (account: string, ms: number) =>
      fixture.slicer.run(fixture.work(ms), { account, lane: 'long' });
    const flood = Array.from({ length: 50 }, () => start('flood', 20));
    expect(await start('operator', 20)).toBeLessThan(50);
    await Promise.all(flood);
  });

  test.each([
    [0, 8],
    [50, 50],
    [500, 100],
  ])('after %i ms of other work in a turn, long work gets %i ms', async (otherMs, longMs) => {
    let [nowMs, workedMs] = [0, 0];
    const turns: number[] = [];
    const slicer = new SharedSlicer({ monotonic: () => nowMs }, async () => {
      turns.push(workedMs);
      [nowMs, workedMs] = [nowMs + otherMs, 0];
    });
    function* work() {
      for (let left = 500; left > 0; left -= 1) yield void ([nowMs, workedMs] = [nowMs + 1, workedMs + 1]);
    }
    await slicer.run(work(), { lane: 'long' });
    expect(turns[2]).toBe(longMs);
  });

  test('ends work whose signal has aborted, and goes on with the rest', async () => {
    const fixture = new Fixture();
    const gone = fixture.slicer.run(fixture.work(1_000), { signal: AbortSignal.abort(new Error('gone')) });
    const other = fixture.slicer.run(fixture.work(20));
    await expect(gone).rejects.toThrow('gone');
    expect(await other).toBeLessThan(30);
  });
});

describe('shared steps', () => {
  test('are run once, and are finished by others if a caller leaves', () => {
    const fixture = new Fixture();
    const shared = new SharedSteps(fixture.work(2));
    const leaving = shared.join();
    leaving.next();
    expect(() => leaving.throw(new Error('gone'))).toThrow('gone');
    expect([shared.result, runSync(shared.join()), runSync(shared.join()), shared.result]).toEqual([
      undefined,
      2,
      2,
      2,
    ]);
  });

  test('fail for every caller', () => {
    const shared = new SharedSteps(
      (function* fail(): Steps<void> {
        yield;
        throw new Error('broken');
      })(),
    );
    expect(() => runSync(shared.join())).toThrow('broken');
    expect(() => runSync(shared.join())).toThrow('broken');
  });
});
