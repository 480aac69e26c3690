import { expect, test } from '@jest/globals';
import { noMetrics, silentLogger } from '@steppe/runtime';
import { SimClock } from '@steppe/testing';
import { NetTransport } from '../transport/net-transport.js';
import type { GossipStream } from '../transport/transport.js';
import { StreamCodec } from '../wire/stream-codec.js';
import { StreamPort } from './stream-port.js';

const codec = new StreamCodec({ compression: false, verifyIncoming: true, verifyOutgoing: true });
const LARGE = { type: 'user', payload: new Uint8Array(19 * 2 ** 20) } as const;
const UNFINISHED = codec.encode(LARGE, 'request').subarray(0, -1);
const PING = codec.encode({ type: 'ping', node: '', seqNo: 1 }, 'request');

test.each([
  ['unfinished requests of one address', 'abbbb', UNFINISHED],
  ['unfinished requests of all addresses', 'abbcdef', UNFINISHED],
  ['unread replies', 'abbbb', PING],
])('%s share a limit, at which the address with the most loses a stream', (_, hosts, request) => {
  const deps = { clock: new SimClock(), logger: silentLogger, metrics: noMetrics };
  const transport = new NetTransport({ host: '127.0.0.1', port: 0 }, deps);
  const port = new StreamPort({ tcpTimeoutMs: 10_000 }, { ...deps, transport, codec });
  const closed: string[] = [];
  const ignore = (): void => undefined;
  for (const host of hosts) {
    const destroy = (): void => void closed.push(host);
    const stream: GossipStream = {
      remote: { host, port: 1 },
      onData: ignore,
      onClose: ignore,
      write: ignore,
      end: ignore,
      destroy,
    };
    port.accept(stream, ({ reply }) => reply(LARGE));
    stream.onData(request);
  }
  expect(closed).toEqual(['b']);
});
