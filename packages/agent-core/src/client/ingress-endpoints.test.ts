import { expect, test } from '@jest/globals';
import type { AllocFiles } from '@steppe/client';
import type { RpcCallContext } from '@steppe/rpc';
import { SimClock } from '@steppe/testing';
import { SteppeError } from '@steppe/values';
import { ingressEndpoints } from './ingress-endpoints.js';

function ask(withSocket: () => Promise<unknown>): Promise<unknown> {
  const files = () => ({ withSocket }) as unknown as AllocFiles;
  const [endpoint] = ingressEndpoints(() => ({ files }), new SimClock()).endpoints;
  if (endpoint === undefined || !('handle' in endpoint)) throw new Error('the endpoint is missing');
  return endpoint.handle({ nodeId: 'n', allocId: 'a' } as never, { signal: new AbortController().signal } as RpcCallContext);
}

test('passes on the index that the controller tells', async () => {
  expect(await ask(async () => ({ body: Buffer.from('42') }))).toBe(42);
});

test('tells a controller without the socket from one that has crashed', async () => {
  expect(await ask(() => Promise.reject(new SteppeError({ code: 'CLIENT_FILE_NOT_FOUND' }, 'missing')))).toBeNull();
  await expect(ask(() => Promise.reject(new Error('ECONNREFUSED')))).rejects.toThrow('ECONNREFUSED');
});
