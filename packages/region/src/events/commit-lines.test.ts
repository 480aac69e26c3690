import { expect, test } from '@jest/globals';
import { runSync } from '@steppe/runtime/internal';
import { CommitLines } from './commit-lines.js';
import { lazyEvent } from './lazy-event.js';

test('the memory of a commit does not grow with the number of selections', () => {
  const positions = Array.from({ length: 50 }, (_, at) => at);
  const events = positions.map((at) =>
    lazyEvent({ Topic: 'Job', Type: 'Changed', Key: `${at}`, Namespace: '', FilterKeys: null, Index: 7 }, () => ({})),
  );
  let bytes = 0;
  const lines = new CommitLines(7, events, (added) => (bytes += added));
  const textOf = (selection: readonly number[]): string =>
    Buffer.concat(runSync(lines.encodeLine(selection).join())).toString();
  for (const omitted of positions) {
    const selection = positions.filter((at) => at !== omitted);
    expect(JSON.parse(textOf(selection))).toMatchObject({ Events: selection.map((at) => ({ Key: `${at}` })) });
  }
  const { length } = textOf(positions);
  expect(bytes).toBeLessThan(6 * length);
  expect(lines.encodeLine(positions)).toBe(lines.encodeLine(positions));
});
