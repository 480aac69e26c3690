import { expect, test } from '@jest/globals';
import { ReplyPacer } from './reply-pacer.js';

test.each([
  { nodes: 1, laterMs: 0, pauseMs: 0 },
  { nodes: 50, laterMs: 0, pauseMs: 0 },
  { nodes: 100, laterMs: 0, pauseMs: 250 },
  { nodes: 5_000, laterMs: 0, pauseMs: 2_000 },
  { nodes: 5_000, laterMs: 1_000, pauseMs: 2_000 },
  { nodes: 5_000, laterMs: 2_000, pauseMs: 0 },
])('$laterMs ms after a burst of replies to $nodes nodes, the pause is $pauseMs ms', ({ nodes, laterMs, pauseMs }) => {
  let nowMs = 0;
  const pacer = new ReplyPacer({ monotonic: () => nowMs });
  for (let reply = 0; reply < 5_000; reply += 1) pacer.recordReply(`node-${reply % nodes}`);
  nowMs += laterMs;
  expect(pacer.recordReply('node-0')).toBe(pauseMs);
});
