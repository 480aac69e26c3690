import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { SCALING_POLICIES } from '@steppe/state/internal';
import { Launches } from '../testing/launches.js';

let region: Launches;
beforeEach(async () => {
  region = new Launches();
  await region.start();
});
afterEach(() => region.stop());

const policies = () => region.state.snapshot().rows(SCALING_POLICIES);
const groups = (Scaling: object | undefined, rest: object = {}) => ({
  TaskGroups: [{ Name: 'run', Tasks: [{ Name: 'main', Driver: 'raw_exec' }], Scaling }],
  ...rest,
});

test('the scaling policies of a job follow its versions', async () => {
  await region.submit(groups({ Min: 1, Max: 3, Policy: { cooldown: '1m' } }));
  const [first] = policies();
  expect(policies()).toMatchObject([
    {
      type: 'horizontal',
      min: 1,
      max: 3,
      enabled: true,
      target: { Namespace: 'default', Job: 'nightly', Group: 'run' },
    },
  ]);
  await region.submit(groups({ Min: 1, Max: 3, Policy: { cooldown: '1m' } }, { Priority: 60 }));
  expect(policies()).toEqual([first]);
  await region.submit(groups({ Min: 1, Max: 4 }));
  expect(policies()).toMatchObject([{ id: first?.id, createIndex: first?.createIndex, max: 4 }]);

  const stop = { purge: false, evalPriority: 0, noShutdownDelay: false };
  await region.jobs.deregister(region.key, stop);
  expect(policies()).toMatchObject([{ id: first?.id, enabled: false }]);
  await region.submit(groups({ Min: 1, Max: 4 }));
  expect(policies()).toMatchObject([{ id: first?.id, enabled: true }]);
  await region.submit(groups(undefined));
  expect(policies()).toEqual([]);
  await region.submit(groups({ Max: 4 }));
  await region.jobs.deregister(region.key, { ...stop, purge: true });
  expect(policies()).toEqual([]);
});

test('launched jobs have no scaling policies of their own', async () => {
  await region.submit(groups({ Max: 4 }, { Periodic: { Specs: ['*/10 * * * * * *'] } }));
  await region.settle(10_000);
  expect(region.children()).toHaveLength(1);
  expect(policies()).toMatchObject([{ target: { Job: 'nightly' } }]);
});
