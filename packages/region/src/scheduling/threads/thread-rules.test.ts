import { afterEach, expect, test } from '@jest/globals';
import type { PlacementRule } from '@steppe/scheduler';
import { Secret } from '@steppe/values';
import { InProcessThread } from '../../testing/in-process-thread.js';
import { RegionFixture } from '../../testing/region-fixture.js';
import type { SchedulerThreadDeps } from './scheduler-thread.js';

const RULES = {
  names: ['open'],
  extensions: [{ name: 'policy', module: '/policy.mjs', config: {} }],
  roles: { server: true, client: false },
};
const OPEN: PlacementRule = { name: 'open', isFeasible: ({ node }) => node.meta['unique.open'] === 'yes' };

let region: RegionFixture;
afterEach(() => region.stop());

async function runJob(loadRules: SchedulerThreadDeps['loadRules'], job: object = {}): Promise<void> {
  region = new RegionFixture({ threads: () => new InProcessThread(loadRules), rules: RULES });
  await region.start();
  await region.addNode('n1');
  await region.run(job);
  await region.settle();
}

test.each(['service', 'batch', 'system'])(
  'a %s job is placed when metadata outside of the node class satisfies a rule',
  async (Type) => {
    await runJob(async () => [OPEN], { Type });
    const computedClass = region.node('n1')?.computedClass;
    expect(region.live()).toEqual([]);
    await region.register('n1', { meta: { 'unique.open': 'yes' } });
    await region.settle();
    expect([region.live().length, region.node('n1')?.computedClass]).toEqual([1, computedClass]);
    await region.settle(120_000);
    expect(region.logger.messages('error')).toEqual([]);
  },
);

test('the records of a thread reach the logger of the server, without secrets', async () => {
  await runJob(async (_, { logger }) => {
    const fields = { key: new Secret('hunter2'), call: () => 1, error: new Error('late') };
    logger.named('acme').with({ zone: 3 }).info('loaded', fields);
    return [OPEN];
  });
  const record = region.logger.lines.find(({ message }) => message === 'loaded');
  expect(record).toMatchObject({ level: 'info', name: 'acme', fields: { zone: 3, error: 'late' } });
  expect(JSON.stringify(record)).not.toContain('hunter2');
});

test.each<[SchedulerThreadDeps['loadRules'], string]>([
  [() => Promise.reject(new Error('no such file')), 'no such file'],
  [async () => [], 'the thread has the rules [] instead of [open]'],
])('a thread without its rules places nothing, and threads are unavailable for a while (%#)', async (load, error) => {
  await runJob(load);
  expect([region.live(), region.threads.areAvailable, region.threads.count]).toEqual([[], false, 0]);
  expect(region.logger.lines.find(({ level }) => level === 'error')?.fields).toEqual({ extensions: 'policy', error });
});

test('a thread that hangs is replaced', async () => {
  let threads = 0;
  await runJob(() =>
    (threads += 1) === 1 ? new Promise(() => undefined) : Promise.resolve([{ name: 'open', score: () => 0 }]),
  );
  for (let seconds = 0; seconds < 70; seconds += 5) {
    await region.beat('n1');
    await region.settle(5_000);
  }
  expect(region.logger.lines).toContainEqual(
    expect.objectContaining({
      message: 'terminating a scheduler thread that does not answer',
      fields: { rules: 'open' },
    }),
  );
  expect([region.live().length, region.threads.count]).toEqual([1, 1]);
});
