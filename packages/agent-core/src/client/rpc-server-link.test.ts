import { expect, test } from '@jest/globals';
import type { NodeRegistration } from '@steppe/domain';
import type { RpcClient } from '@steppe/rpc';
import { RecordingLogger } from '@steppe/testing';
import { Secret, SteppeError } from '@steppe/values';
import { RpcServerLink } from './rpc-server-link.js';

const NODE = { id: 'n', secret: new Secret('s') };
const HELD = { status: 'initializing', description: expect.stringContaining('upgrade it to 0.6.0 first') };

/** @param code - of the error with which the server answers the method that 0.6.0 has added */
async function registerAt(code: string | undefined) {
  const server = { code, calls: [] as string[] };
  const call = async (_: string, { name }: { name: string }, request: object): Promise<object> => {
    server.calls.push(name);
    if (name === 'Node.GetRestartLosses' && server.code !== undefined) throw new SteppeError({ code: server.code }, '');
    return request;
  };
  const logger = new RecordingLogger();
  const link = new RpcServerLink({ call } as unknown as RpcClient, logger);
  await link.register('server', { id: NODE.id } as NodeRegistration, NODE.secret, {});
  return { server, logger, beat: () => link.updateStatus('server', NODE, 'ready', {}) };
}

test('a node sends heartbeats to servers that are too old, but is not ready until they are upgraded', async () => {
  const { server, logger, beat } = await registerAt('RPC_METHOD_UNKNOWN');
  expect(await beat()).toMatchObject(HELD);
  server.code = 'RPC_UNREACHABLE';
  await beat();
  server.code = undefined;
  expect(await beat()).toMatchObject(HELD);
  expect(await beat()).toMatchObject({ status: 'ready', description: '' });
  expect(logger.messages('error')).toHaveLength(1);
});

test.each([undefined, 'NO_LEADER'])('after the answer %s, a heartbeat is one call', async (code) => {
  const { server, beat } = await registerAt(code);
  server.calls.length = 0;
  expect(await beat()).toMatchObject({ status: 'ready' });
  expect(server.calls).toEqual(['Node.UpdateStatus']);
});
