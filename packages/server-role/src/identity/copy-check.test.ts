import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { RpcClient } from '@steppe/rpc';
import { silentLogger, SystemRandom } from '@steppe/runtime';
import { createTempDirectory, eventually, SimClock } from '@steppe/testing';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CopyCheck } from './copy-check.js';
import { IdentityHold } from './identity-hold.js';

let clock: SimClock;
const machines = new Map<string, { readonly check: CopyCheck; readonly id: string }>();
beforeEach(() => void (clock = new SimClock()));
afterEach(() => Promise.all([...machines.keys()].map(powerOff)));

async function powerOff(address: string): Promise<void> {
  await machines.get(address)?.check.stop();
  machines.delete(address);
}

const call = async (address: string, method: unknown, request: unknown): Promise<unknown> => {
  const endpoint = machines.get(address)?.check.endpoints.find((each) => each.method === method);
  if (endpoint === undefined || !('handle' in endpoint)) throw new Error('connection refused');
  return endpoint.handle(request as never, {} as never);
};

/** Boots from a disk that last ran at `a`, beside a server at `peer`. */
async function boot(address: string, id = 'one', others = ['peer'], disk?: string) {
  const file = disk ?? join(createTempDirectory(), 'addresses.json');
  if (disk === undefined) writeFileSync(file, JSON.stringify({ own: ['a'], others }));
  const hold = new IdentityHold();
  const fatal: Error[] = [];
  const faults = new Map<unknown, string | undefined>();
  const check = new CopyCheck(
    { serverId: id, address, file },
    {
      hold,
      servers: () =>
        Array.from(others.length > 0 ? machines : [], ([peerAddress, machine]) => ({ peerAddress, id: machine.id })),
      membership: { onDidChange: () => () => undefined },
      rpc: { call } as Pick<RpcClient, 'call'>,
      onFatal: (error) => fatal.push(error),
      clock,
      random: new SystemRandom(),
      logger: {
        ...silentLogger,
        faults: { messages: [], set: (owner: unknown, fault?: string) => void faults.set(owner, fault) },
      },
    },
  );
  machines.set(address, { check, id });
  await check.start();
  const reports = (fault: unknown) =>
    eventually(async () => {
      await clock.advance(30_000);
      expect([faults.size, ...faults.values()]).toEqual([1, fault]);
    });
  return { hold, fatal, file, reports };
}

test('a copy is held back, also while the original restarts, and takes over once that is gone', async () => {
  await boot('a');
  const { hold } = await boot('b');
  expect(hold.reason).toMatch(/runs at a.*join -new-machine/);
  await powerOff('a');
  await clock.advance(30_000);
  await boot('peer', 'other');
  expect((await boot('a')).hold.pending).toBeUndefined();
  expect(hold.pending).toBeDefined();
  await powerOff('a');
  await clock.advance(62_000);
  expect(hold.pending).toBeUndefined();
});

test('a server moves at once, even if another one has its old address', async () => {
  await boot('a', 'other');
  expect((await boot('b')).hold.pending).toBeUndefined();
});

test('the old machine of a server that has moved is held back', async () => {
  await boot('peer', 'other');
  await boot('b');
  expect((await boot('a')).hold.reason).toMatch(/runs at b/);
});

test('a copy that has booted just before the original ends', async () => {
  const { fatal } = await boot('b');
  expect((await boot('a')).hold.pending).toBeUndefined();
  await eventually(async () => {
    await clock.advance(200);
    expect(fatal).toMatchObject([{ code: 'SERVER_COPIED' }]);
  });
});

test('the copy of an only server takes over only when it is restarted, and both warn if the original returns', async () => {
  await boot('a', 'one', []);
  const { hold } = await boot('b', 'one', []);
  await powerOff('a');
  await clock.advance(600_000);
  expect(hold.pending).toBeDefined();
  await powerOff('b');
  const copy = await boot('b', 'one', []);
  await copy.reports(undefined);
  const original = await boot('a', 'one', []);
  await copy.reports(expect.stringContaining('at a runs as this server too'));
  await original.reports(expect.stringContaining('at b runs as this server too'));
  await powerOff('b');
  await original.reports(undefined);
});

test('an only server that has moved watches its old address after a reboot too, and takes no other server for itself', async () => {
  const { file, reports } = await boot('b', 'one', []);
  await reports(undefined);
  await powerOff('b');
  const moved = await boot('b', 'one', [], file);
  const restored = await boot('a', 'other', []);
  await Promise.all([moved.reports(undefined), restored.reports(undefined)]);
  await powerOff('a');
  await boot('a', 'one', []);
  await moved.reports(expect.stringContaining('at a runs as this server too'));
});

test('an original does not warn of a copy that is held back', async () => {
  const original = await boot('a', 'one', []);
  await boot('b', 'one', []);
  await original.reports(undefined);
});
