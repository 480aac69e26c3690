import { expect, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { setImmediate } from 'node:timers/promises';
import { followLogChanges } from './log-changes.js';

class FakeLogs {
  version = '';
  checks = 0;
  canWatch = true;
  onChange: (() => void) | undefined;

  async logVersions() {
    this.checks += 1;
    return new Map(Object.entries({ 'main.stdout': this.version, 'main.stderr': '' }));
  }

  async watchLogs(onChange: () => void) {
    if (!this.canWatch) throw new Error('ENOSPC');
    this.onChange = onChange;
    return () => (this.onChange = undefined);
  }
}

test('checks only the allocations that have changed or cannot be watched, and leaves no watch behind', async () => {
  const [clock, stop] = [new SimClock(), new AbortController()];
  const [busy, silent, unwatched] = [new FakeLogs(), new FakeLogs(), new FakeLogs()];
  unwatched.canWatch = false;
  const all = new Map(Object.entries({ busy, silent, unwatched }));
  const names: string[] = [];
  const done = (async () => {
    for await (const { file } of followLogChanges(() => all, { follow: true, clock, signal: stop.signal }))
      names.push(file);
  })();
  const during = async (ms: number): Promise<readonly string[]> => {
    // The slicer needs real turns of the event loop between the steps.
    for (let left = ms; left > 0; left -= 100) await setImmediate().then(() => clock.advance(100));
    return names.splice(0);
  };
  expect(await during(1_000)).toHaveLength(6);
  for (const logs of all.values()) logs.version = 'new';
  busy.onChange?.();
  expect(await during(1_000)).toEqual(['busy/main.stdout']);
  expect(await during(5_000)).toEqual(['unwatched/main.stdout']);
  expect([busy.checks, silent.checks, unwatched.checks]).toEqual([2, 1, 2]);
  all.delete('busy');
  expect(await during(30_000)).toEqual(['silent/main.stdout']);
  expect(busy.onChange).toBeUndefined();
  stop.abort();
  await done;
  expect(silent.onChange).toBeUndefined();
});
