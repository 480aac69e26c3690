import { describe, expect, test } from '@jest/globals';
import { noMetrics } from '@steppe/runtime';
import { RecordingLogger, SimClock } from '@steppe/testing';
import { decodeSerfMessage } from '../wire/serf-codec.js';
import type { UserEventMessage } from '../wire/serf-message.js';
import { LamportClock } from './lamport-clock.js';
import type { UserEvent } from './serf-event.js';
import { UserEvents } from './user-events.js';

function newUserEvents(maxBytes = 512) {
  const lamport = new LamportClock();
  const sent: Uint8Array[] = [];
  const heard: UserEvent[] = [];
  const events = new UserEvents(
    { maxBytes },
    {
      lamport,
      clock: new SimClock(),
      broadcast: (bytes) => void sent.push(bytes),
      onMissed: () => undefined,
      emit: (event) => void heard.push(event),
      logger: new RecordingLogger(),
      metrics: noMetrics,
    },
  );
  return { lamport, sent, heard, events };
}

const message = (lTime: number, name: string, text = ''): UserEventMessage => ({
  type: 'user-event',
  lTime,
  name,
  payload: Buffer.from(text),
  coalesce: false,
});
const RAW = Uint8Array.of(3, 1, 2);

describe('UserEvents', () => {
  test('delivers its own events to itself, with the next event time', () => {
    const { events, sent, heard, lamport } = newUserEvents();
    events.send('deploy', Buffer.from('v2'), { coalesce: true });
    expect(heard).toMatchObject([{ type: 'user', lTime: 1, name: 'deploy', coalesce: true }]);
    expect(sent.map((bytes) => decodeSerfMessage(bytes))).toMatchObject([{ lTime: 1, name: 'deploy', coalesce: true }]);
    expect(lamport.time).toBe(2);
  });

  test('ignores an event that is larger than any member may send', () => {
    const { events, heard } = newUserEvents();
    events.receive(message(1, 'large', 'x'.repeat(9_000)), RAW);
    events.receive(message(2, 'oversized', 'x'.repeat(10_000)), RAW);
    expect(heard.map(({ name }) => name)).toEqual(['large']);
  });

  test('delivers a new event and forwards it unchanged, and ignores a known one', () => {
    const { events, sent, heard } = newUserEvents();
    events.receive(message(4, 'deploy', 'v2'), RAW);
    events.receive(message(4, 'deploy', 'v2'), RAW);
    expect(heard).toHaveLength(1);
    expect(sent).toEqual([RAW]);
  });

  test('distinguishes events with the same time and name by their payload', () => {
    const { events, heard } = newUserEvents();
    events.receive(message(4, 'deploy', 'v2'), RAW);
    events.receive(message(4, 'deploy', 'v3'), RAW);
    expect(heard).toHaveLength(2);
  });

  test("delivers a peer's remembered events once and does not forward them", () => {
    const [ours, theirs] = [newUserEvents(), newUserEvents()];
    theirs.events.receive(message(4, 'a'), RAW);
    theirs.events.receive(message(4, 'b'), RAW);
    theirs.events.receive(message(5, 'c'), RAW);
    ours.events.receive(message(4, 'a'), RAW);
    ours.events.replay(theirs.events.recent());
    expect(ours.heard.map(({ name }) => name)).toEqual(['a', 'b', 'c']);
    expect(ours.sent).toEqual([RAW]);
  });

  test('ignores events before the minimum time', () => {
    const { events, heard } = newUserEvents();
    events.ignoreBefore(5);
    events.receive(message(4, 'old'), RAW);
    events.receive(message(5, 'new'), RAW);
    expect(heard.map(({ name }) => name)).toEqual(['new']);
  });

  test('refuses an event with a time too far ahead, without advancing the clock', () => {
    const { events, heard, lamport } = newUserEvents();
    events.receive(message(2 ** 40, 'x'), RAW);
    expect(heard).toEqual([]);
    expect(lamport.time).toBe(1);
  });

  test('rejects an event that is too large, stating both sizes, without using a Lamport time', () => {
    const { events, sent, lamport } = newUserEvents();
    expect(() => events.send('n', Buffer.alloc(512), { coalesce: false })).toThrow(
      'user event exceeds limit of 512 bytes: its name and payload has 513',
    );
    expect(() => events.send('n', Buffer.alloc(500), { coalesce: false })).toThrow(
      /limit of 512 bytes: its encoded message has 5\d\d$/,
    );
    expect(sent).toEqual([]);
    expect(lamport.time).toBe(1);
  });

  test('rejects a limit beyond that of serf agents', () => {
    expect(() => newUserEvents(9217)).toThrow(RangeError);
  });
});
