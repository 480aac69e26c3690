import { beforeEach, describe, expect, test } from '@jest/globals';
import { DENY_ALL_ACL } from '@steppe/acl';
import { ANONYMOUS_TOKEN, callerOfToken } from '@steppe/acl/internal';
import type { ApiCall } from '@steppe/http/internal';
import { createTempDirectory, RecordingLogger, SimClock, skipUnless } from '@steppe/testing';
import { Secret } from '@steppe/values';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AuditLog } from './audit-log.js';
import { verifyAuditLog } from './verify-audit-log.js';

let directory: string;
let path: string;
beforeEach(() => {
  directory = createTempDirectory();
  path = join(directory, 'audit.log');
});

const callOf = (method: string, url: string): ApiCall => ({
  id: 'request-1',
  method,
  url,
  token: new Secret('hidden'),
  header: () => '',
  hops: 0,
  signal: new AbortController().signal,
  body: () => Promise.reject(new Error('the body is not read')),
  bodyStream: () => {
    throw new Error('the body is not read');
  },
});
const caller = callerOfToken(ANONYMOUS_TOKEN, DENY_ALL_ACL);
const write = async (...statuses: readonly number[]): Promise<void> => {
  const log = new AuditLog({ path }, { clock: new SimClock(1_000) });
  for (const status of statuses) {
    const audited = log.begin(callOf('PUT', '/v1/agent/reload?token=hidden'));
    audited?.by(caller);
    audited?.end(status);
  }
  await log.stop();
};
const lines = (): readonly string[] => readFileSync(path, 'utf8').trimEnd().split('\n');
const records = () => lines().map((line) => JSON.parse(line) as Record<string, unknown>);
const expectIntact = async (count: number): Promise<void> =>
  expect(await verifyAuditLog(path)).toEqual({ records: count, hash: expect.any(String) });

const testWithFullDevice = skipUnless(test, existsSync('/dev/full'), 'needs /dev/full');

describe('AuditLog', () => {
  testWithFullDevice('on a full disk, replies do not wait, and the cause and the loss are logged once', async () => {
    const logger = new RecordingLogger();
    const log = new AuditLog({ path: '/dev/full', waitForDisk: true }, { clock: new SimClock(1_000), logger });
    for (const status of [200, 200]) {
      const audited = log.begin(callOf('PUT', '/v1/agent/reload'));
      audited?.end(status);
      await audited?.stored?.();
    }
    await log.stop();
    expect(logger.lines).toMatchObject([
      { message: 'failed to write the audit log', fields: { error: { code: 'ENOSPC' } } },
      { message: 'the audit records that could not be written are lost' },
    ]);
  });

  test('a flood of reads does not hide the read of another secret', async () => {
    const log = new AuditLog({ path }, { clock: new SimClock(1_000) });
    const reader = callerOfToken({ ...ANONYMOUS_TOKEN, accessorId: 'reader' }, DENY_ALL_ACL);
    const [flooded, other] = ['a'.repeat(1_000), 'b'.repeat(1_000)];
    for (const name of [...Array.from({ length: 3_500 }, () => flooded), other]) {
      const audited = log.begin(callOf('GET', `/v1/var/${name}`), { path: '/v1/var/:path+', revealsSecrets: true });
      audited?.by(reader);
      audited?.end(200);
    }
    await log.stop();
    expect(records().slice(-2)).toMatchObject([
      { Path: `/v1/var/${other}` },
      { Omitted: { 'repeated /v1/var/:path+': expect.any(Number) } },
    ]);
  });

  test('records the caller, the request and the decision, without query and secret', async () => {
    await write(200, 403);
    expect(lines().map((line) => JSON.parse(line) as object)).toMatchObject([
      {
        Seq: 1,
        Time: '1970-01-01T00:00:01Z',
        RequestID: 'request-1',
        Hops: 0,
        Method: 'PUT',
        Path: '/v1/agent/reload',
        Caller: 'token:anonymous',
        Decision: 'authorised',
        Status: 200,
        Prev: '0'.repeat(64),
      },
      { Seq: 2, Decision: 'denied', Status: 403, Prev: (JSON.parse(lines()[0] ?? '') as { Hash: string }).Hash },
    ]);
    expect(readFileSync(path, 'utf8')).not.toContain('hidden');
  });

  test.each(['GET', 'HEAD', 'OPTIONS'])(
    'does not record %s requests, unless the route is marked as mutating',
    async (method) => {
      const log = new AuditLog({ path }, { clock: new SimClock() });
      expect(log.begin(callOf(method, '/v1/agent/self'))).toBeUndefined();
      expect(log.begin(callOf(method, '/v1/client/gc'), { mutates: true })).toBeDefined();
      await log.stop();
    },
  );

  test('records nothing without a path', async () => {
    const log = new AuditLog({ path: undefined }, { clock: new SimClock() });
    expect(log.begin(callOf('PUT', '/v1/agent/reload'))).toBeUndefined();
    await log.stop();
  });

  test('continues the hash chain after a restart', async () => {
    await write(200, 200);
    await write(200);
    expect(await verifyAuditLog(path)).toEqual({
      records: 3,
      hash: (JSON.parse(lines()[2] ?? '') as { Hash: string }).Hash,
    });
  });

  test('refuses to continue a file whose last line is not a record', async () => {
    await write(200);
    writeFileSync(path, `${lines().join('\n')}\n{"torn":\n`);
    expect(() => new AuditLog({ path }, { clock: new SimClock() })).toThrow(/is invalid: not a record/);
  });

  test("leaves another program's file unchanged", async () => {
    writeFileSync(path, 'precious');
    await expect(write(200)).rejects.toThrow(/is invalid: not a record/);
    expect(readFileSync(path, 'utf8')).toBe('precious');
  });

  test.each([
    ['the first record', [], '{"Se'],
    ['a later record', [200, 200], '{"Seq":3,"Ti'],
    ['an oversized record', [200], `{"Seq":2,"Path":"${'a'.repeat(200_000)}`],
    ['a complete line with a hole', [200], `{"Seq":2${'\0'.repeat(4_096)}"}\n`],
    ['zeros', [200], '\0'.repeat(4_096)],
  ])('replaces a half-written last line by a record of the gap: %s', async (_, statuses, tail) => {
    await write(...statuses);
    appendFileSync(path, tail);
    await write(200);
    expect(records().at(-2)).toMatchObject({ Decision: 'omitted', DiscardedBytes: tail.length });
    await expectIntact(statuses.length + 2);
  });

  test.each(['\n', ''])('continues after an oversized record of 0.2.0 that ends with %j', async (ending) => {
    await write(403);
    const { Hash: _, ...short } = records()[0] ?? {};
    const content = { ...short, Path: 'é'.repeat(1_000_000) };
    const Hash = createHash('sha256').update(JSON.stringify(content)).digest('hex');
    writeFileSync(path, JSON.stringify({ ...content, Hash }) + ending);
    await write(200);
    await expectIntact(2);
  });

  test.each([
    [403, '/v1/jobs', 'denied'],
    [404, '/v1/jobs', 'no effect'],
    [500, '/v1/jobs', 'failed'],
    [200, '/v1/validate/job', 'no effect'],
    [200, '/v1/acl/token/onetime', 'one-time token'],
  ])('a token has a quota for the status %i of %s', async (status, route, quota) => {
    const log = new AuditLog({ path }, { clock: new SimClock() });
    for (let n = 0; n < 700; n += 1) {
      const audited = log.begin(callOf('PUT', '\u0001'.repeat(1_024)), { path: route });
      audited?.by({ ...caller, accessorId: 'holder' });
      audited?.end(status);
    }
    await log.stop();
    expect(records().at(-1)).toMatchObject({ Omitted: { [quota]: 701 - lines().length } });
  });

  test('bounds and counts the records of a flood, and still records other callers', async () => {
    const clock = new SimClock();
    const log = new AuditLog({ path }, { clock });
    const holder = { ...caller, accessorId: 'holder' };
    const call = callOf('PUT', `/${'\u0001'.repeat(2_000)}`);
    const send = (by: typeof caller, status: number, count = 1): void => {
      for (let n = 0; n < count; n += 1) {
        const audited = log.begin(call, { path: '/v1/jobs' });
        audited?.by(by);
        audited?.end(status);
      }
    };
    send(caller, 403, 1_000);
    send(caller, 200);
    send(holder, 403);
    send(holder, 200, 700);
    await clock.advance(9 * 60_000);
    send(caller, 403, 10);
    await log.stop();
    const all = records();
    const kept = all.findIndex((record) => record['Status'] === 200);
    expect(all[0]?.['Path']).toHaveLength(1_027);
    expect(lines().slice(0, kept).join('').length).toBeLessThan(4 * 1_024 * 1_024);
    expect(all.slice(kept + 702)).toMatchObject([
      { Omitted: { anonymous: 1_000 - kept } },
      // The refill of those minutes makes room for one record.
      { Status: 403 },
      { Omitted: { anonymous: 9 } },
    ]);
    await expectIntact(all.length);
  });
});

describe('verifyAuditLog', () => {
  test.each<[string, (all: string[]) => string[], object]>([
    ['no change', (all) => all, { records: 4 }],
    [
      'a changed record',
      (all) => all.with(1, all[1]?.replace('"Status":403', '"Status":200') ?? ''),
      { records: 1, problem: { line: 2, reason: 'its content does not match its hash' } },
    ],
    [
      'a removed record',
      (all) => all.toSpliced(1, 1),
      { records: 1, problem: { line: 2, reason: 'it does not link to the previous record' } },
    ],
    [
      'records in another order',
      ([a = '', b = '', c = '', d = '']) => [a, c, b, d],
      { records: 1, problem: { line: 2, reason: 'it does not link to the previous record' } },
    ],
    [
      'a removed first record',
      (all) => all.slice(1),
      { records: 0, problem: { line: 1, reason: 'it does not link to the previous record' } },
    ],
    ['a line that is not JSON', () => ['hello'], { records: 0, problem: { line: 1, reason: 'not a record' } }],
    ['a list', () => ['[]'], { records: 0, problem: { line: 1, reason: 'not a record' } }],
    ['an empty file', () => [], { records: 0, hash: '0'.repeat(64) }],
  ])('finds %s', async (_, change, verdict) => {
    await write(200, 403, 200, 200);
    const changed = change([...lines()]);
    writeFileSync(path, changed.map((line) => `${line}\n`).join(''));
    expect(await verifyAuditLog(path)).toMatchObject(verdict);
  });
});
