import { afterEach, expect, jest, test } from '@jest/globals';
import { noMetrics, SystemClock } from '@steppe/runtime';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { once } from 'node:events';
import { connect, createServer, type ClientHttp2Session, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import type { RpcPeerIdentity } from '../handshake/peer-identity.js';
import { fleetMethod } from '../method/fleet-method.js';
import { rpcEndpoint, rpcStreamEndpoint, type RpcEndpoint } from '../method/rpc-endpoint.js';
import { defineRpcMethod, defineRpcStream } from '../method/rpc-method.js';
import { encodeTextFrame, FrameKind } from '../wire/frame.js';
import { CallMeter } from './call-meter.js';
import { IncomingCall } from './incoming-call.js';

const callers = ['server'] as const;
const clock = new SystemClock();
const peer: RpcPeerIdentity = { role: 'server', region: 'global', id: 'a' } as RpcPeerIdentity;

let server: Http2Server;
let client: ClientHttp2Session;
afterEach(() => {
  jest.restoreAllMocks();
  client.destroy();
  server.close();
});

/** Makes one call to an endpoint that can access its own stream. @returns the errors until the end of the call */
async function collectFailures(endpointFor: (stream: ServerHttp2Stream) => RpcEndpoint): Promise<readonly unknown[]> {
  const failures: unknown[] = [];
  server = createServer();
  const done = new Promise<void>((resolve) => {
    server.on('stream', (stream) => {
      stream.on('error', (error) => failures.push(error));
      const meter = new CallMeter('listener', { metrics: noMetrics, clock });
      new IncomingCall(
        stream,
        { endpoint: endpointFor(stream), peer, timeoutMs: undefined },
        { clock, meter, onRefused: () => undefined, onFailed: (error) => failures.push(error), onDone: resolve },
      ).receive();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  client.on('error', () => undefined);
  const request = client.request({ ':method': 'POST' }).on('error', () => undefined);
  request.write(encodeTextFrame(FrameKind.message, 'null'));
  await done;
  return failures;
}

// This happens when the process was suspended for so long that the session has ended.
test.each<[string, (stream: ServerHttp2Stream) => RpcEndpoint]>([
  [
    'a reply',
    (stream) =>
      rpcEndpoint(defineRpcMethod<null, number>('Test.One', { callers }), async () => {
        stream.close();
        return 1;
      }),
  ],
  [
    'an error',
    (stream) =>
      rpcEndpoint(defineRpcMethod<null, number>('Test.Fails', { callers }), async () => {
        stream.close();
        throw new Error('too late');
      }),
  ],
  [
    'an item',
    (stream) =>
      rpcStreamEndpoint(defineRpcStream<null, number>('Test.Items', { callers }), async function* () {
        stream.close();
        yield 1;
      }),
  ],
])('%s for a closed stream has no effect', async (_, endpointFor) => {
  const failures = await collectFailures(endpointFor);
  expect(failures.map(String)).not.toContainEqual(expect.stringContaining('ERR_HTTP2'));
});

test.each([
  ['runs in its turn', false, ['waited', 'handled']],
  ['is dropped if its caller leaves before its turn', true, ['waited']],
])('a call of a fleet that finds the event loop busy %s', async (_, leaves, expected) => {
  const events: string[] = [];
  jest.spyOn(REQUEST_SLICER, 'isOver', 'get').mockReturnValue(true);
  await collectFailures((stream) => {
    jest.spyOn(REQUEST_SLICER, 'next').mockImplementation(async () => {
      if (leaves) await once(stream.destroy(), 'close');
      events.push('waited');
    });
    const method = fleetMethod(defineRpcMethod<null, number>('Test.Report', { callers }));
    return rpcEndpoint(method, async () => events.push('handled'));
  });
  expect(events).toEqual(expected);
});
