import { expect, test } from '@jest/globals';
import type { AllocReport } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { RecordingLogger } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { RpcAllocLink } from './rpc-alloc-link.js';

const NODE = { id: 'n', secret: new Secret('s') };
const options = { signal: new AbortController().signal };
const tooLarge = (): Error => new SteppeError({ code: 'RPC_MESSAGE_TOO_LARGE' }, 'too large');

/** @param chunks - the reply to a stream */
function linkTo(
  answer: (request: never) => unknown,
  chunks: readonly Buffer[] = [],
): { link: RpcAllocLink; logger: RecordingLogger } {
  const logger = new RecordingLogger();
  const rpc = {
    call: async (_server: string, _method: unknown, request: never) => answer(request),
    async *stream() {
      yield* chunks;
    },
  };
  return { link: new RpcAllocLink(rpc as unknown as RpcClient, logger), logger };
}

test('an allocation that does not fit into a message does not keep the node from getting the others', async () => {
  const { link } = linkTo(
    ({ ids }: { ids: string[] }) => {
      if (ids.length > 2 || ids.includes('huge')) throw tooLarge();
      return { allocations: ids };
    },
    [Buffer.from('["huge"]')],
  );
  const query = { ids: ['a', 'huge', 'b', 'c', 'd'], minIndex: 0 };
  expect(await link.allocations('server', NODE, query, options)).toEqual(['a', 'huge', 'b', 'c', 'd']);
});

test('a report that does not fit into a message is reduced to its status, and the others are sent whole', async () => {
  const received: AllocReport[] = [];
  const { link } = linkTo(({ reports }: { reports: AllocReport[] }) => {
    if (reports.some(({ id, services }) => id === 'huge' && services !== undefined)) throw tooLarge();
    return received.push(...reports);
  });
  const status = { clientStatus: 'running', clientDescription: '', taskStates: {} } as const;
  const reports = ['a', 'huge', 'b'].map((id) => ({ id, ...status, services: [] }));
  await link.updateAllocs('server', NODE, reports, options);
  expect(received).toEqual([reports[0], { id: 'huge', ...status }, reports[2]]);
});

test('an allocation that does not fit into a message is streamed', async () => {
  const bytes = Buffer.from('["€"]');
  const { link } = linkTo(() => Promise.reject(tooLarge()), [bytes.subarray(0, 3), bytes.subarray(3)]);
  expect(await link.allocations('server', NODE, { ids: ['huge'], minIndex: 0 }, options)).toEqual(['€']);
});
