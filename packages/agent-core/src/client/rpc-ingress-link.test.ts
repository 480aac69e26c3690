import { expect, test } from '@jest/globals';
import type { AllocFiles } from '@steppe/client';
import type { RpcCallContext } from '@steppe/rpc';
import { SimClock } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { ingressEndpoints, rpcIngressLink } from './rpc-ingress-link.js';

function ask(withSocket: () => Promise<unknown>): Promise<unknown> {
  const files = () => ({ withSocket }) as unknown as AllocFiles;
  const [endpoint] = ingressEndpoints(() => ({ files }), new SimClock()).endpoints;
  if (endpoint === undefined || !('handle' in endpoint)) throw new Error('the endpoint is missing');
  return endpoint.handle(
    { nodeId: 'n', allocId: 'a' } as never,
    { signal: new AbortController().signal } as RpcCallContext,
  );
}

test('passes on the index that the controller tells', async () => {
  expect(await ask(async () => ({ body: Buffer.from('42') }))).toBe(42);
});

test('tells a controller without the socket from one that has crashed', async () => {
  expect(await ask(() => Promise.reject(new SteppeError({ code: 'CLIENT_FILE_NOT_FOUND' }, 'missing')))).toBeNull();
  await expect(ask(() => Promise.reject(new Error('ECONNREFUSED')))).rejects.toThrow('ECONNREFUSED');
});

test('a server that lacks the wait for the ingress holds back no stop, but any other failure is passed on', async () => {
  const node = { id: 'n', secret: new Secret('s') };
  const failingWith = (code: string) => {
    const link = rpcIngressLink({ call: () => Promise.reject(new SteppeError({ code }, code)) });
    return link('server', node, { allocId: 'a', kept: [] }, new AbortController().signal);
  };
  await expect(failingWith('RPC_METHOD_UNKNOWN')).resolves.toBeNull();
  await expect(failingWith('RPC_TIMEOUT')).rejects.toThrow('RPC_TIMEOUT');
});
