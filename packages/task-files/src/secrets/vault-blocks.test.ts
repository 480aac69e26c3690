import { expect, test } from '@jest/globals';
import { TASK_STATE_WIRE } from '@steppe/domain';
import type { StoredSecret } from '@steppe/extension/internal';
import { createTempDirectory, SimClock } from '@steppe/testing';
import { VaultBlocks } from './vault-blocks.js';

const EXPIRING: StoredSecret = {
  follow: async () => undefined,
  staleness: () => undefined,
  wake: () => undefined,
  values: async () => ({}),
  renew: async () => true,
};

test.each([
  [['running', 'running'], ['restart']],
  [['pending', 'running'], ['restart']],
  [['dead', 'running'], []],
])('an expiring secret of a task that is %j causes %j', async (states, expected) => {
  const [clock, root] = [new SimClock(), createTempDirectory()];
  const seen: string[] = [];
  let [state = ''] = states;
  const blocks = new VaultBlocks({
    clock,
    allocationId: 'alloc',
    inTurn: (send) => send(),
    store: { open: () => EXPIRING },
    task: {
      name: 'web',
      folders: () => ({ root, local: root, secrets: root, shared: root, logs: root }),
      state: () => ({ ...TASK_STATE_WIRE.empty, state }),
      note: () => void seen.push('note'),
      rollingRestart: async () => {
        if (state !== 'running') throw new Error('the task is not running');
        seen.push('restart');
        return 'restarted';
      },
    },
  });
  blocks.renew('db', { path: 'database/creds/shop', parameters: {} });
  for (state of states) await clock.advance(60_000);
  expect(seen).toEqual(expected);
});
