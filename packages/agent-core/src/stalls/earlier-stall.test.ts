import { expect, test } from '@jest/globals';
import { devAgentConfig } from '@steppe/config';
import { createTempDirectory, RecordingLogger } from '@steppe/testing';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { earlierStall, stallFileOf } from './earlier-stall.js';

const STUCK = { timeMs: 1_000, durationMs: 6_000, stack: [{ functionName: 'spin', file: 'src/spin.ts', line: 7 }] };

async function startTwice(text: string) {
  const [path, logger] = [createTempDirectory(), new RecordingLogger()];
  const added: unknown[] = [];
  writeFileSync(join(path, 'stall.json'), text);
  const config = devAgentConfig({ logRing: { path } });
  const step = earlierStall({ config, logger, watch: { addEarlier: (stuck) => void added.push(stuck) } });
  for (let count = 0; count < 2; count += 1) await step.start({ signal: new AbortController().signal });
  return { added, warnings: logger.messages('warn'), files: readdirSync(path) };
}

test('the stall of the previous process is recorded once', async () => {
  expect(await startTwice(JSON.stringify(STUCK))).toEqual({ added: [STUCK], warnings: [], files: [] });
});

test.each(['', '{"timeMs":1', '{"stack":7}'])('a damaged file does not prevent the start: %j', async (text) => {
  expect(await startTwice(text)).toEqual({ added: [], warnings: [expect.stringContaining('unreadable')], files: [] });
});

test('an agent that stores no log has no file', () => {
  expect(stallFileOf(devAgentConfig({}))).toBeUndefined();
});
