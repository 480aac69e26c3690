import { beforeEach, expect, test } from '@jest/globals';
import { sleep } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { exampleRenderRequest } from '../../testing/example-render-request.js';
import type { RenderReply, RenderRequest } from '../render/render-messages.js';
import { TemplateShares, type AllocationShare } from './template-shares.js';

const MIB = 1_024 * 1_024;
const { signal } = new AbortController();

let clock: SimClock;
let shares: TemplateShares;
beforeEach(() => {
  clock = new SimClock();
  // The source of a template is the time that it takes.
  const render = async ({ source }: RenderRequest): Promise<RenderReply> => {
    await sleep(clock, Number(source));
    return { content: undefined, requests: [], missing: [] };
  };
  shares = new TemplateShares({ renderer: { render }, clock });
});

const shareOf = (id: string, allocId = id, parentId = ''): AllocationShare =>
  shares.createAllocationShare(allocId, { namespace: 'default', id, parentId });

/** Renders templates one after the other, and counts them. */
function renderAll(share: AllocationShare, count: number, ms: number): { done: number } {
  const progress = { done: 0 };
  const run = async (): Promise<void> => {
    for (; progress.done < count; progress.done += 1) {
      await share.render('task', () => exampleRenderRequest(`${ms}`), signal);
    }
  };
  void run();
  return progress;
}

test('a job does not wait for the many allocations and children of another', async () => {
  for (let n = 0; n < 20; n += 1) renderAll(shareOf(`heavy/${n}`, `${n}`, 'heavy'), 100, 5_000);
  const light = renderAll(shareOf('light'), 10, 1);
  await clock.advance(10);
  expect(light.done).toBe(10);
});

test('a job does not wait for many jobs that are known to be slow', async () => {
  for (let n = 0; n < 8; n += 1) renderAll(shareOf(`heavy-${n}`), 100, 5_000);
  await clock.advance(11_000);
  const light = renderAll(shareOf('light'), 10, 1);
  await clock.advance(10);
  expect(light.done).toBe(10);
});

test('an allocation that keeps rendering gets 30 seconds, and then a tenth of the time', async () => {
  const heavy = renderAll(shareOf('heavy'), 1_000, 1_000);
  await clock.advance(500_000);
  expect(Math.abs(heavy.done - 80)).toBeLessThanOrEqual(1);
});

test('the reads of a job are paced, without delaying those of another', async () => {
  const sent = { storm: 0, other: 0 };
  for (const [id, count] of [
    ['storm', 2_500],
    ['other', 10],
  ] as const) {
    const share = shareOf(id);
    const send = async (): Promise<{ body: string }> => {
      sent[id] += 1;
      return { body: '' };
    };
    for (let n = 0; n < count; n += 1) void share.query(send, new AbortController().signal);
  }
  await clock.advance(0);
  expect(sent).toEqual({ storm: 2_000, other: 10 });
  await clock.advance(2_010);
  expect(sent.storm).toBe(2_500);
});

test('a job beyond its blocking queries is told to poll, and another is not', async () => {
  const storm = shareOf('storm');
  for (let n = 0; n < 2_000; n += 1) {
    void storm.blockingQuery(() => new Promise<never>(() => undefined), new AbortController().signal);
  }
  const send = async (): Promise<{ body: string }> => ({ body: 'changed' });
  expect(await storm.blockingQuery(send, signal)).toBeUndefined();
  expect(await shareOf('other').blockingQuery(send, signal)).toEqual({ body: 'changed' });
});

test('memory is limited at each level, but small allocations always get theirs', () => {
  const holder = {};
  const held = ['a', 'a', 'b', 'b'].map((job) => shareOf(job));
  for (const { quotas } of held) quotas.bytes.set(holder, 128 * MIB);
  expect(() => held[0]?.quotas.bytes.set({}, 1)).toThrow('the templates of the allocation have more than 128 MiB');
  expect(() => shareOf('a').quotas.bytes.set({}, 10 * MIB)).toThrow('of the job on this node have more than 256 MiB');
  expect(() => shareOf('c').quotas.bytes.set({}, 10 * MIB)).toThrow('all jobs on this node have more than 512 MiB');
  expect(() => shareOf('a').quotas.bytes.set({}, MIB)).not.toThrow();
  held[0]?.quotas.bytes.set(holder, 0);
  expect(() => shareOf('c').quotas.bytes.set({}, 10 * MIB)).not.toThrow();
});

test("a task's hanging reads of Vault hold up neither its renewals nor other tasks and jobs", async () => {
  const busy = shareOf('busy');
  for (let n = 0; n < 50; n += 1) {
    void busy.queryVault(() => new Promise(() => undefined), new AbortController().signal, { task: 'main' });
  }
  const sent: string[] = [];
  void busy.queryVault(async () => sent.push('renewal'), signal, { task: 'main', lane: 'lease' });
  void busy.queryVault(async () => sent.push('task'), signal, { task: 'sidecar' });
  void shareOf('other').queryVault(async () => sent.push('job'), signal, { task: 'main' });
  await clock.advance(0);
  expect(sent.toSorted()).toEqual(['job', 'renewal', 'task']);
});
