import { expect, test } from '@jest/globals';
import { RecordingLogger } from '@steppe/testing';
import type { ScriptedPeer } from '../testing/scripted-peer.js';
import { scriptedPool } from '../testing/scripted-pool.js';
import type { PacketMessage } from '../wire/memberlist-message.js';

const SILENT = { pushPullIntervalMs: 0, probeIntervalMs: 600_000, gossipIntervalMs: 600_000 };

test('answers a ping before handling news that arrived earlier', async () => {
  const order: string[] = [];
  const { cluster, peers, at } = await scriptedPool(1, {
    options: SILENT,
    delegate: () => ({ onMessage: () => order.push('news'), ackPayload: () => (order.push('ack'), new Uint8Array()) }),
  });
  peers[0]?.send(at, { type: 'user', payload: Uint8Array.of(1) }, { type: 'ping', node: 'n0', seqNo: 1 });
  await cluster.advance(10);
  expect(order).toEqual(['ack', 'news']);
});

test('handles alive messages first, and the newest news first', async () => {
  const order: string[] = [];
  const { cluster, peers, at } = await scriptedPool(1, {
    options: SILENT,
    delegate: () => ({
      onMessage: (payload) => order.push(String(payload[0])),
      onJoin: ({ name }) => order.push(name),
    }),
  });
  const [peer] = peers as [ScriptedPeer];
  order.length = 0;
  const user = (byte: number): PacketMessage => ({ type: 'user', payload: Uint8Array.of(byte) });
  peer.send(at, user(1), peer.alive({ node: 'x' }), user(2));
  await cluster.advance(10);
  expect(order).toEqual(['x', '2', '1']);
});

test('drops messages beyond the size of the queue', async () => {
  let heard = 0;
  const { cluster, peers, at } = await scriptedPool(1, {
    options: { ...SILENT, handoffQueueDepth: 500 },
    delegate: () => ({ onMessage: () => (heard += 1) }),
  });
  const messages = Array.from({ length: 100 }, (): PacketMessage => ({ type: 'user', payload: Uint8Array.of(1) }));
  for (let i = 0; i < 10; i += 1) peers[0]?.send(at, ...messages);
  await cluster.advance(100);
  expect(heard).toBe(500);
});

test('a flood of packets causes a limited number of warnings', async () => {
  const logger = new RecordingLogger();
  const { cluster, peers, at } = await scriptedPool(1, { options: SILENT, logger });
  for (let seqNo = 0; seqNo < 300; seqNo += 1) peers[0]?.send(at, { type: 'ping', node: `other-${seqNo}`, seqNo });
  await cluster.advance(10);
  expect(logger.messages('warn')).toHaveLength(100);
});
