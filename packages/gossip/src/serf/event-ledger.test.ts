import { expect, test } from '@jest/globals';
import { EventLedger, hashOfEvent, LEDGER_EVENTS } from './event-ledger.js';

function newLedger() {
  const missed: number[] = [];
  return { missed, ledger: new EventLedger({ onMissed: (count) => void missed.push(count) }) };
}

test('each lost event counts once, however often it shows up', () => {
  const { ledger, missed } = newLedger();
  ledger.markKnown({ lTime: 1, hash: 10, run: 7 });
  ledger.expireBefore(3);
  expect(missed).toEqual([1]);
  const ofPeer = [
    { lTime: 1, hash: 10, run: 7 },
    { lTime: 1, hash: 11, run: 7 },
    { lTime: 1, hash: 10, run: 8 },
    { lTime: 2, hash: 20, run: 7 },
  ];
  ledger.compare(ofPeer);
  ledger.compare(ofPeer);
  expect(missed).toEqual([1, 1, 1]);
});

test('a jump of the clock takes no time', () => {
  const { ledger, missed } = newLedger();
  ledger.markKnown({ lTime: 1, hash: 1, run: 7 });
  ledger.expireBefore(2 ** 40);
  expect(missed).toEqual([2 ** 40 - 2]);
});

test('old events are forgotten, and are not mistaken for lost ones', () => {
  const { ledger, missed } = newLedger();
  for (let lTime = 1; lTime <= 2 * LEDGER_EVENTS; lTime += 1) {
    ledger.expireBefore(lTime - 512);
    ledger.markKnown({ lTime, hash: lTime, run: 7 });
  }
  expect(ledger.fingerprints().length).toBeLessThan(LEDGER_EVENTS + 1_024);
  ledger.compare([{ lTime: 1, hash: 1, run: 7 }]);
  expect([missed, ledger.hasForgotten(1), ledger.hasForgotten(LEDGER_EVENTS + 1)]).toEqual([[], true, false]);
});

test('the hash does not change, because other releases compare it', () => {
  expect(hashOfEvent('a', Buffer.from('b'))).toBe(1504866734);
});
