import { expect, test } from '@jest/globals';
import type { AllocationState } from '@steppe/client';
import { NodePauseGuard } from './node-pause-guard.js';

const allocation = (stopOnClientAfterMs = 0, clientStatus = 'running'): AllocationState =>
  ({
    clientStatus,
    allocation: { id: '0123456789', taskGroup: 'web' },
    job: { taskGroups: [{ name: 'web', disconnect: { stopOnClientAfterMs } }] },
  }) as unknown as AllocationState;

const prepare = (pauseMs: number, states: readonly AllocationState[], announcePause = async () => 300_000) =>
  new NodePauseGuard({ client: { allocations: () => states }, announcer: { announcePause } }).prepare(pauseMs);

const unreachable = (): Promise<number> => Promise.reject(new Error('no servers are known'));

test('a node may pause for as long as the servers wait', async () => {
  await expect(prepare(280_000, [allocation()])).resolves.toBeUndefined();
  await expect(prepare(290_000, [allocation()])).rejects.toThrow(
    'heap snapshot refused: the agent may stand still for 4m50s, and would lose its allocations, because the servers wait only 5m0s for it; drain the node first',
  );
});

test('without its servers, only a node without running allocations may pause', async () => {
  await expect(prepare(5_000, [allocation()], unreachable)).rejects.toThrow('(no servers are known)');
  await expect(prepare(5_000, [allocation(1, 'complete')], unreachable)).resolves.toBeUndefined();
});

test('a pause must not trigger stop_on_client_after', async () => {
  await expect(prepare(40_000, [allocation(60_000)])).rejects.toThrow('allocation 01234567 would be stopped');
  await expect(prepare(20_000, [allocation(60_000)])).resolves.toBeUndefined();
});
