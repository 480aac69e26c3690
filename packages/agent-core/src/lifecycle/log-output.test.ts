import { expect, test } from '@jest/globals';
import { defaultAgentConfig, withSettings } from '@steppe/config';
import { createLogStream } from '@steppe/log-stream';
import { noMetrics as metrics } from '@steppe/runtime';
import { createTempDirectory, eventually, SimClock } from '@steppe/testing';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentHost } from './agent-host.js';
import { LogOutput } from './log-output.js';

async function startWithBrokenRing() {
  const clock = new SimClock();
  const path = join(createTempDirectory(), 'ring');
  const lines: string[] = [];
  const output = new LogOutput(withSettings(defaultAgentConfig(), { logRing: { path } }), {
    host: { writeLog: (line: string) => void lines.push(line) } as AgentHost,
    clock,
    metrics,
  });
  const log = createLogStream({ ...output.options, level: 'error', clock });
  const { hub } = log;
  output.attach(hub);
  const logger = hub.logger('test');
  rmSync(path, { recursive: true });
  logger.error('lost');
  await clock.advance(1_000);
  await eventually(() => expect(logger.faults?.messages).toEqual(['the log cannot be written to log_ring']));
  return { clock, path, lines, close: () => output.close(() => log.close()), logger };
}

test('an idle agent notices that an output works again', async () => {
  const { clock, path, lines, close, logger } = await startWithBrokenRing();
  mkdirSync(path);
  await clock.advance(61_000);
  await eventually(() => expect(logger.faults?.messages).toEqual([]));
  await clock.advance(600_000);
  expect(lines.slice(1)).toEqual([expect.stringContaining('output=log_ring')]);
  await close();
});

test('a failure while closing leaves no timer', async () => {
  const { clock, lines, close, logger } = await startWithBrokenRing();
  logger.error('last');
  await close();
  await clock.advance(600_000);
  expect(lines).toHaveLength(2);
});
