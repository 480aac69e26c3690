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
    { maxBytes, run: 7 },
    {
      lamport,
      clock: new SimClock(),
      broadcast: (bytes) => void sent.push(bytes),
      onDropped: () => undefined,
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

  test('distinguishes equal events by their sender, also from a sender without a run', () => {
    const { events, heard } = newUserEvents();
    const event = message(4, 'deploy');
    for (const each of [{ ...event, run: 8 }, { ...event, run: 9 }, event, { ...event, run: 8 }, event])
      events.receive(each, RAW);
    expect(heard).toHaveLength(3);
  });

  test('takes an event that serf replays without its run for one of the equal events', () => {
    const { events, heard } = newUserEvents();
    const replayOfSerf = () => events.replay([{ lTime: 4, events: [{ name: 'deploy', payload: new Uint8Array() }] }]);
    replayOfSerf();
    events.receive({ ...message(4, 'deploy'), run: 8 }, RAW);
    expect(heard).toHaveLength(1);
    events.receive({ ...message(4, 'deploy'), run: 9 }, RAW);
    replayOfSerf();
    expect(heard).toHaveLength(2);
  });

  test('the run does not count towards the size limit', () => {
    const { events, sent } = newUserEvents();
    events.send('n', Buffer.alloc(481), { coalesce: false });
    expect(sent[0]?.length).toBeGreaterThan(512);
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

  test('after a snapshot, skips the replayed events of its times, unless they were sent since', () => {
    const { events, heard } = newUserEvents();
    events.startAt(5);
    const slot = (lTime: number, name: string, age = {}) => ({ lTime, events: [{ name, payload: RAW, ...age }] });
    events.replay([slot(2, 'old'), slot(3, 'old', { ageMs: 1 }), slot(4, 'lagging', { ageMs: 0 })]);
    events.replay([slot(5, 'missed', { ageMs: 1 })]);
    expect(heard.map(({ name }) => name)).toEqual(['lagging', 'missed']);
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
