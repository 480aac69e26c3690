import { afterEach, expect, jest, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { Restic } from '@steppe/operations/backups/internal';
import type { CliIo } from '../shared/cli-io.js';
import { planRecovery, type Succession } from './succession.js';

afterEach(() => void jest.restoreAllMocks());

const jobWith = (Name: string): object => ({
  ID: 'db',
  Namespace: 'default',
  Type: 'service',
  Stop: true,
  TaskGroups: [
    {
      Name: 'db',
      Volumes: { data: { Type: 'host', Source: 'data' } },
      Tasks: [{ Name, Lifecycle: { Hook: 'prestart' } }],
    },
  ],
});

/** Plans the recovery of a node whose volume has a dump. Its job had the loader then, and has `task` now. */
function recover(task: string, force = false): Promise<Succession> {
  const backups = [{ id: 'f00d', file: 'host+default+data+first.dump', timeMs: 0 }];
  jest.spyOn(Restic, 'open').mockResolvedValue({ list: async () => ({ backups, unreadable: [] }) } as never);
  const volume = { ID: 'first', Name: 'data', Namespace: 'default', NodeID: 'lost' };
  const allocation = { Namespace: 'default', JobID: 'db', Name: 'db.db[0]', TaskGroup: 'db' };
  const replies: Readonly<Record<string, unknown>> = {
    '/v1/nodes': [{ ID: 'heir', Name: 'heir', Status: 'ready', SchedulingEligibility: 'eligible' }],
    '/v1/node/{id}/allocations': [{ ...allocation, Job: jobWith('steppe-load') }],
    '/v1/volumes': [volume],
    '/v1/volume/host/{id}': volume,
    '/v1/job/{id}': jobWith(task),
    '/v1/var/{path}': { Items: {} },
  };
  const client = { get: async (path: string) => replies[path] } as unknown as ApiClient;
  return planRecovery({ client, io: {} as CliIo, nodeId: 'lost', force });
}

test('a dump is restored only for a job that still loads it', async () => {
  expect((await recover('steppe-load')).after[0]).toMatchObject({ text: expect.stringContaining('f00d') });
  await expect(recover('other')).rejects.toThrow(/no prestart task steppe-load .* pass -force/);
});

test('-force leaves out a dump that nothing would load', async () => {
  const { after, losses } = await recover('other', true);
  expect([after[0], losses]).toEqual([false, [expect.stringContaining('which is not restored')]]);
});
