import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory, RecordingLogger } from '@steppe/testing';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RememberedServers } from './remembered-servers.js';

const SERVERS = ['10.0.0.1:4647', '10.0.0.2:4647'];
let directory: string;
let file: string;
beforeEach(() => {
  directory = createTempDirectory();
  file = join(directory, 'servers.json');
});
const opened: RememberedServers[] = [];
afterEach(async () => {
  // Discarding a list writes in the background.
  await Promise.all(opened.splice(0).map((each) => each.settled()));
});

function open(seeds = ['a', 'b'], logger = new RecordingLogger()): RememberedServers {
  const remembered = new RememberedServers({ file, seeds: () => seeds }, { logger });
  opened.push(remembered);
  return remembered;
}

function save(remembered: RememberedServers, servers = SERVERS): Promise<void> {
  remembered.remember(servers);
  return remembered.settled();
}

describe('RememberedServers', () => {
  test('keeps the list while the same servers are configured, in any order', async () => {
    await save(open());
    expect(await open(['b', 'a']).list()).toEqual(SERVERS);
  });

  test('discards the list when other servers are configured', async () => {
    await save(open());
    const changed = open(['a']);
    expect(await changed.list()).toEqual([]);
    await changed.settled();
    expect(await open().list()).toEqual([]);
  });

  test('writes only changes, also after a restart', async () => {
    await save(open());
    const remembered = open();
    await remembered.settled();
    rmSync(file);
    await save(remembered, SERVERS.toReversed());
    expect(existsSync(file)).toBe(false);
  });

  test.each([
    '',
    'null',
    '{"format":2,"configured":["a","b"],"servers":[]}',
    '{"format":1,"configured":"a","servers":[]}',
    '{"format":1,"configured":["a","b"],"servers":["no address"]}',
  ])('ignores the content %j with a warning, and replaces it', async (content) => {
    writeFileSync(file, content);
    const logger = new RecordingLogger();
    const remembered = open(undefined, logger);
    expect(await remembered.list()).toEqual([]);
    await save(remembered);
    expect(logger.messages('warn')).toEqual(['ignoring the saved server list']);
    expect(await open().list()).toEqual(SERVERS);
  });

  test('warns once while it cannot write, and tries again', async () => {
    const logger = new RecordingLogger();
    const remembered = open(undefined, logger);
    mkdirSync(`${file}.new`);
    await save(remembered);
    await save(remembered);
    expect(logger.messages('warn')).toEqual(['failed to save the server list']);
    rmSync(`${file}.new`, { recursive: true });
    await save(remembered);
    expect(await open().list()).toEqual(SERVERS);
  });
});
