import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { ServerDeparture } from './server-departure.js';

/** @param missing - the uploads that each server lacks; the first server wants to leave */
function askToLeave(missing: string[][]) {
  const servers = missing.map((_, n) => ({ id: `s${n}`, address: `${n}`, isVoter: true, status: 'alive' }));
  const departure = new ServerDeparture({
    identity: { serverId: 's0' },
    servers: { list: async () => servers },
    state: { catchUp: async () => undefined, snapshot: () => ({ count: () => 1 }) },
    storage: {},
    uploads: { listMissing: async () => missing[0] },
    rpc: {
      call: async (address: string, { name }: { name: string }) =>
        name === 'Upload.ListMissing' ? missing[Number(address)] : [],
    },
    clock: new SimClock(),
  } as never);
  return departure.leave({ isDryRun: true } as never, new AbortController().signal);
}

test('a server stays until most of the others have its uploads', async () => {
  expect(await askToLeave([[], [], ['a']])).toEqual({ status: 'failed', reason: 's2 has not copied all uploads yet' });
  expect(await askToLeave([[], [], [], ['a']])).toEqual({ status: 'allowed' });
});

test('an upload that it lacks itself does not keep it', async () => {
  expect(await askToLeave([['a'], ['a'], ['a']])).toEqual({ status: 'allowed' });
});
