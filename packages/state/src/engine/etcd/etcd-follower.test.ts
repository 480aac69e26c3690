import { expect, jest, test } from '@jest/globals';
import { SimClock } from '@steppe/testing';
import { runtime } from '../../testing/etcd-engines.js';
import { EtcdBlobs } from './etcd-blobs.js';
import type { EtcdClient } from './etcd-client.js';
import { EtcdFollower } from './etcd-follower.js';
import { etcdKeys } from './etcd-keys.js';
import { EMPTY_POSITION } from './etcd-rows.js';
import type { WatchHandlers } from './etcd-watch.js';
import type { WatchResponse } from './wire/etcd-messages.js';

test.each([
  ['never deliver their backlog', 1, () => 50, 0],
  ['are confirmed only once', 1, (attempt: number) => (attempt === 1 ? 50 : undefined), 0],
  ['each get further', 0, () => 50, 1],
  ['have no backlog', 0, () => 9, 0],
  ['no member accepts', 0, () => undefined, 0],
])('failing watches that %s cause %i reads of the whole state', async (_name, reads, revisionAt, step) => {
  const [clock, keys, onGap] = [new SimClock(), etcdKeys('/test/'), jest.fn()];
  const open: WatchHandlers[] = [];
  const watch = (_: unknown, handlers: WatchHandlers) => (open.push(handlers), jest.fn());
  const follower = new EtcdFollower({
    ...runtime,
    clock,
    keys,
    client: { watch } as unknown as EtcdClient,
    position: () => EMPTY_POSITION,
    blobs: () => new EtcdBlobs(keys),
    ownMutations: () => undefined,
    onCommit: jest.fn(),
    onProgress: jest.fn(),
    onGap,
  });
  follower.follow(10);
  for (let attempt = 1; attempt <= 10; attempt += 1) {
    const [handlers, revision] = [open.pop(), revisionAt(attempt)];
    if (revision !== undefined)
      handlers?.onResponse({ created: true, header: { revision }, events: [] } as unknown as WatchResponse);
    follower.didReach(9 + attempt * step);
    handlers?.onEnd(new Error('the connection was closed'));
    await clock.advance(3_000);
  }
  expect([onGap.mock.calls.length, open.length]).toEqual([reads, 1 - reads]);
});
