import { expect, test } from '@jest/globals';
import type { Member } from '@steppe/domain';
import { CLOSED_PORTS_TAG } from '@steppe/domain/internal';
import { createTempDirectory, eventually, SimClock, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { MissingServers } from './missing-servers.js';

const CLOSED = { [CLOSED_PORTS_TAG]: '1', https_addr: '203.0.113.2:5646' };
const member = (address: string, status: string, tags = {}): Member => ({ address, status, tags }) as Member;
const SELF = member('203.0.113.1', 'alive', CLOSED);

test.each([
  ['a server that is alone asks the servers that it knew last', [SELF], ['203.0.113.7:4646 4646']],
  [
    'a server in a pool asks only the failed servers that have closed ports',
    [SELF, member('203.0.113.2', 'failed', CLOSED), member('203.0.113.3', 'failed')],
    ['203.0.113.2 5646'],
  ],
])('%s, and the seeds that it has not met', async (_, members, expected) => {
  const asked: string[] = [];
  const directory = writeFiles(createTempDirectory(), { urls: 'https://203.0.113.1:4646\nhttps://203.0.113.7:4646\n' });
  const clock = new SimClock();
  const service = new MissingServers({
    seeds: ['203.0.113.1', '203.0.113.9'],
    urlsFile: join(directory, 'urls'),
    requests: { ask: async (address, port) => asked.push(`${address} ${port}`) > 0 },
    membership: { members: () => members },
    clock,
  });
  await service.start();
  await clock.advance(1);
  await eventually(() => expect(asked).toEqual([...expected, '203.0.113.9 undefined']));
  await service.stop();
});
