import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { secretOf } from '../kit/test-agent.js';
import { openStream } from './open-stream.js';
import { startSchedulingAgent, type SchedulingAgent } from './scheduling-agent.js';
import { readRecords } from './snapshot-text.js';

const TOKENS = {
  writer: 'namespace "default" { variables { path "w/*" { capabilities = ["write"] } } }',
  user: `namespace "default" { variables {
    path "l/*" { capabilities = ["list"] }
    path "r/*" { capabilities = ["read"] }
    path "x/*" { capabilities = ["read", "write", "destroy"] }
  } }`,
  nobody: 'agent { policy = "read" }',
};

const directory = createTempDirectory();
const auditPath = join(directory, 'audit.log');
let agent: SchedulingAgent;
beforeAll(async () => {
  agent = await startSchedulingAgent({
    tokens: TOKENS,
    settings: {
      logLevel: 'TRACE',
      auditLog: { enabled: true, path: auditPath },
      server: { enabled: true, bootstrapExpect: 1, numSchedulers: 0 },
    },
  });
  await agent.put('/v1/namespace', { Name: 'team' }, 'root');
});
afterAll(() => agent.stop());

interface Variable {
  readonly Path: string;
  readonly ModifyIndex: number;
  readonly Items?: Readonly<Record<string, string>>;
}

const send = async (method: string, path: string, body?: unknown, token = 'root') => {
  const init = body === undefined ? {} : { body: typeof body === 'string' ? body : JSON.stringify(body) };
  const { status, text, headers } = await agent.request(path, { method, token, ...init });
  return { status, text, index: headers.get('x-nomad-index') };
};
const put = (path: string, body: unknown, token?: string) => send('PUT', `/v1/var/${path}`, body, token);
const get = (path: string, token?: string) => send('GET', `/v1/var/${path}`, undefined, token);
const write = async (path: string, Items: object): Promise<Variable> => {
  const { status, text } = await put(path, { Items });
  expect([status, text]).toEqual([200, text]);
  return JSON.parse(text) as Variable;
};
const fetchPaths = async (query: string, token = 'root'): Promise<readonly string[]> =>
  (await agent.get<readonly Variable[]>(`/v1/vars?${query}`, token)).map(({ Path }) => Path);

test('a variable is written, read, listed without its items, and deleted', async () => {
  const variable = await write('a/b', { user: 'ann', n: '' });
  expect(variable).toEqual({
    Namespace: 'default',
    Path: 'a/b',
    CreateIndex: variable.ModifyIndex,
    ModifyIndex: variable.ModifyIndex,
    CreateTime: expect.any(Number),
    ModifyTime: expect.any(Number),
    Items: { user: 'ann', n: '' },
  });
  expect(await get('a/b')).toEqual({
    status: 200,
    index: `${variable.ModifyIndex}`,
    text: expect.stringContaining('"Items":{"n":"","user":"ann"}'),
  });
  const { Items: _, ...metadata } = variable;
  expect(await agent.get('/v1/vars?prefix=a/', 'root')).toEqual([metadata]);
  // The path of the URL counts, and the namespace of the body.
  const body = { Path: 'z', Namespace: 'team', Items: { k: null } };
  expect(JSON.parse((await put('a/b?namespace=default', body)).text)).toMatchObject({
    Path: 'a/b',
    Namespace: 'team',
    Items: { k: '' },
  });
  expect(await fetchPaths('namespace=*&filter=Namespace=="team"')).toEqual(['a/b']);
  const used = await send('DELETE', '/v1/namespace/team');
  expect(used).toMatchObject({ status: 400, text: expect.stringContaining('has variables associated with it') });
  for (const query of ['', '?namespace=team']) {
    expect(await send('DELETE', `/v1/var/a/b${query}`)).toMatchObject({ status: 204, text: '' });
    expect(await get(`a/b${query}`)).toMatchObject({ status: 404, text: 'variable not found' });
  }
  expect(await send('DELETE', '/v1/var/a/b')).toMatchObject({ status: 204 });
});

test('a write with another index than the current one returns the variable, as far as the caller may read it', async () => {
  const first = await put('w/cas?cas=0', { Items: { k: 'v' } });
  expect(first.status).toBe(200);
  expect(await put('w/cas?cas=0', { Items: { k: 'w' } })).toEqual({ ...first, status: 409 });
  const { Items: _, ...metadata } = JSON.parse(first.text) as Variable;
  const unseen = await put('w/cas?cas=0', { Items: { k: 'w' } }, 'writer');
  expect([unseen.status, JSON.parse(unseen.text)]).toEqual([409, metadata]);
  expect(await send('DELETE', '/v1/var/w/cas?cas=1')).toEqual({ ...first, status: 409 });
  expect((await send('DELETE', `/v1/var/w/cas?cas=${metadata.ModifyIndex}`)).status).toBe(204);
  const gone = await put('w/cas?cas=7', { Items: { k: 'w' } });
  expect([gone.status, gone.index, JSON.parse(gone.text)]).toEqual([
    409,
    '0',
    { Namespace: 'default', Path: 'w/cas', CreateIndex: 0, ModifyIndex: 0, CreateTime: 0, ModifyTime: 0 },
  ]);
});

describe('lists', () => {
  const PATHS = ['page/a', 'page/a/b', 'page/a/bc', 'page/b', 'page2'];
  beforeAll(async () => {
    for (const path of PATHS) await write(path, { k: 'v' });
  });

  test('select by prefix and filter, in pages', async () => {
    expect(await fetchPaths('prefix=page')).toEqual(PATHS);
    expect(await fetchPaths('prefix=page/a/b')).toEqual(['page/a/b', 'page/a/bc']);
    expect(await fetchPaths('prefix=page&namespace=team')).toEqual([]);
    for (const field of ['Path', 'VariableMetadata.Path']) {
      const filter = encodeURIComponent(`${field} matches "^page/.$"`);
      expect(await fetchPaths(`filter=${filter}`)).toEqual(['page/a', 'page/b']);
    }
    expect(await send('GET', '/v1/vars?filter=Items==1')).toMatchObject({ status: 400 });
    const found: string[] = [];
    for (let next = ''; ; ) {
      const reply = await agent.request(`/v1/vars?prefix=page&per_page=2&next_token=${next}`, { token: 'root' });
      found.push(...(reply.json() as readonly Variable[]).map(({ Path }) => Path));
      next = reply.headers.get('x-nomad-nexttoken') ?? '';
      if (next === '') break;
    }
    expect(found).toEqual(PATHS);
  });
});

describe('blocking reads', () => {
  const wait = (path: string, index: string | null) => send('GET', `${path}index=${index}&wait=30s`);

  test('of a variable end when it is created, changed and deleted, but not when another one changes', async () => {
    await write('watch/other', { k: '0' });
    const missing = await get('watch/one');
    const created = wait('/v1/var/watch/one?', missing.index);
    await write('watch/other', { k: '1' });
    await write('watch/one', { k: '1' });
    const first = await created;
    expect(first).toMatchObject({ status: 200, text: expect.stringContaining('"k":"1"') });
    const changed = wait('/v1/var/watch/one?', first.index);
    await write('watch/one', { k: '2' });
    const second = await changed;
    expect(second.text).toContain('"k":"2"');
    const deleted = wait('/v1/var/watch/one?', second.index);
    await send('DELETE', '/v1/var/watch/one');
    expect(await deleted).toMatchObject({ status: 404, text: 'variable not found' });
  });

  test('of a list end when a path with its prefix changes', async () => {
    const { index } = await send('GET', '/v1/vars?prefix=watch/list/');
    const changed = wait('/v1/vars?prefix=watch/list/&', index);
    await write('watch/other', { k: '2' });
    await write('watch/list/a', { k: '1' });
    expect((await changed).text).toContain('"Path":"watch/list/a"');
  });
});

describe('a request is refused', () => {
  const TYPE = 'into Go struct field VariableDecrypted.Items of type';
  const items = { Items: { k: 'v' } };
  test.each([
    ['variable missing required Items object', 'PUT', 'a', {}],
    ['variable missing required Items object', 'PUT', 'a', { Items: {} }],
    ['Request body is empty', 'PUT', 'a', ''],
    [`json: cannot unmarshal number ${TYPE} string`, 'PUT', 'a', { Items: { k: 1 } }],
    [`json: cannot unmarshal array ${TYPE} structs.VariableItems`, 'PUT', 'a', { Items: [] }],
    ['variables are limited to 64KiB in total size', 'PUT', 'a', { Items: { k: 'x'.repeat(65_536) } }],
    ['invalid path "a b"', 'PUT', 'a%20b', items],
    ['variable "a" is in nonexistent namespace "none"', 'PUT', 'a?namespace=none', items],
    ['can not target wildcard ("*")namespace', 'PUT', 'a?namespace=*', items],
    ['can not parse cas: strconv.ParseUint: parsing "x": invalid syntax', 'PUT', 'a?cas=x', items],
    ['can not parse cas: strconv.ParseUint: parsing "-1": invalid syntax', 'DELETE', 'a?cas=-1', undefined],
    ['missing variable path', 'GET', '', undefined],
  ])('%s: %s %s', async (text, method, path, body) => {
    expect(await send(method, `/v1/var/${path}`, body)).toEqual({ status: 400, text, index: null });
  });
});

describe('with ACLs', () => {
  beforeAll(async () => {
    for (const path of ['l/a', 'r/a', 'x/a', 'other']) await write(path, { k: 'v' });
  });

  test('callers see and change only the paths that their policies name', async () => {
    const reads = await Promise.all(['l/a', 'r/a', 'r/none', 'x/a', 'other'].map((path) => get(path, 'user')));
    expect(reads.map(({ status }) => status)).toEqual([403, 200, 404, 200, 403]);
    expect(await fetchPaths('', 'user')).toEqual(['l/a', 'r/a', 'x/a']);
    expect(await fetchPaths('namespace=*', 'user')).toEqual(['l/a', 'r/a', 'x/a']);
    expect(await fetchPaths('', 'nobody')).toEqual([]);
    const writes = await Promise.all(['r/a', 'x/a'].map((path) => put(path, { Items: { k: 'w' } }, 'user')));
    expect(writes.map(({ status }) => status)).toEqual([403, 200]);
    // The namespace of the body is that of the variable.
    expect((await put('x/a', { Namespace: 'team', Items: { k: 'w' } }, 'user')).status).toBe(403);
    const deletions = await Promise.all(
      ['r/a', 'x/a'].map((path) => send('DELETE', `/v1/var/${path}`, undefined, 'user')),
    );
    expect(deletions.map(({ status }) => status)).toEqual([403, 204]);
  });

  test('a search finds the paths that the caller may list', async () => {
    const search = async (path: string, body: object, token: string) =>
      (await agent.put(path, { Context: 'vars', ...body }, token)).text;
    expect(JSON.parse(await search('/v1/search', { Prefix: 'r' }, 'user'))).toMatchObject({
      Matches: { vars: ['r/a'] },
    });
    expect(JSON.parse(await search('/v1/search/fuzzy', { Text: '/A' }, 'user'))).toMatchObject({
      Matches: {
        vars: [
          { ID: 'l/a', Scope: ['default', 'l/a'] },
          { ID: 'r/a', Scope: ['default', 'r/a'] },
        ],
      },
    });
    expect(await search('/v1/search', { Prefix: 'r' }, 'nobody')).toBe('Permission denied');
  });
});

describe('a lock', () => {
  const lock = async (path: string, body: unknown, token = 'root') => {
    const { status, text } = await put(`${path}?lock-acquire`, body, token);
    return { status, ...(JSON.parse(text) as Variable & { readonly Lock?: { readonly ID: string } }) };
  };

  test('belongs to whoever knows its id, and other writes and deletions are conflicts without content', async () => {
    const { status, Lock, ...variable } = await lock('x/lock', { Items: { k: 'v' }, Lock: { TTL: '20s' } }, 'user');
    expect([status, variable.Items, Lock]).toEqual([
      200,
      { k: 'v' },
      { ID: expect.any(String), TTL: '20s', LockDelay: '15s' },
    ]);
    const zeros = { CreateIndex: 0, ModifyIndex: 0, CreateTime: 0, ModifyTime: 0 };
    const refused = { status: 409, Namespace: 'default', Path: 'x/lock', ...zeros };
    expect(await lock('x/lock', {})).toEqual(refused);
    expect((await put('x/lock', { Items: { k: 'w' } })).status).toBe(409);
    expect((await send('DELETE', '/v1/var/x/lock')).status).toBe(409);
    // Only management tokens see it.
    expect((await get('x/lock')).text).toContain(Lock?.ID);
    for (const { text } of [await get('x/lock', 'user'), await send('GET', '/v1/vars', undefined, 'user')]) {
      expect(text).toContain('"Path":"x/lock"');
      expect(text).not.toContain('"Lock"');
    }
    const holder = { Lock: { ID: Lock?.ID } };
    expect((await put('x/lock', { Items: { k: 'w' }, ...holder }, 'user')).status).toBe(200);
    expect(JSON.parse((await put('x/lock?lock-renew', holder, 'user')).text)).toMatchObject({ Path: 'x/lock' });
    const released = await put('x/lock?lock-release', holder, 'user');
    expect([released.status, released.text.includes('Items'), released.text.includes('Lock')]).toEqual([
      200,
      false,
      false,
    ]);
    expect((await lock('x/lock', {})).Items).toEqual({ k: 'w' });
  });

  test('is hidden from the lists and filters of all but management tokens', async () => {
    const { Lock } = await lock('l/held', { Items: { k: 'v' }, Lock: { TTL: '20s' } });
    const filter = `&filter=${encodeURIComponent(`VariableMetadata.Lock.ID == "${Lock?.ID}"`)}`;
    const showsLock = async (query: string, token: string) =>
      (await send('GET', `/v1/vars?prefix=l/held${query}`, undefined, token)).text.includes(
        query ? 'l/held' : '"Lock"',
      );
    expect([await showsLock('', 'root'), await showsLock(filter, 'root')]).toEqual([true, true]);
    expect([await showsLock('', 'user'), await showsLock(filter, 'user')]).toEqual([false, false]);
  });

  test.each([
    [400, 'multiple lock operations', 'l?lock-acquire&lock-renew', {}],
    [400, "CAS can't be used with lock operations", 'l?lock-acquire&cas=1', {}],
    [400, 'TTL must be between 10 seconds and 24 hours', 'l?lock-acquire', { Lock: { TTL: '5s' } }],
    [400, "lock release operation doesn't take variable items", 'l?lock-release', { Items: { k: 'v' } }],
    [400, 'variable should not contain lock definition', 'l', { Items: { k: 'v' }, Lock: { TTL: '20s' } }],
    [404, "variable doesn't exist", 'l?lock-renew', { Lock: { ID: 'x' } }],
  ])('is refused with %i %s: %s', async (status, text, path, body) => {
    expect(await put(path, body)).toMatchObject({ status, text });
  });
});

test('values are not in events, logs, audit records or snapshots', async () => {
  const secret = 'cAnArY-5eCr3t';
  const stream = await openStream(agent, '/v1/event/stream?topic=Variable', { token: 'user' });
  await write('r/secret', { [`key-${secret}`]: secret });
  await write('hidden/secret', { k: secret });
  expect((await put('r/secret', `{"Items":{"k":"${secret}`)).status).toBe(400);
  expect((await put('r/secret?cas=0', { Items: { k: secret } })).status).toBe(409);
  const snapshot = await fetch(`${agent.url}/v1/operator/snapshot`, { headers: { 'X-Nomad-Token': secretOf('root') } });
  const records = readRecords(Buffer.from(await snapshot.arrayBuffer())).join('\n');
  expect(records).toContain('hidden/secret');
  await send('DELETE', '/v1/var/r/secret');
  const events = await stream.readUntil('"Deleted":true');
  stream.leave();
  expect(events).toContain('"Key":"r/secret","Namespace":"default"');
  expect(events).not.toContain('hidden');
  for (const text of [events, records, readFileSync(auditPath, 'utf8'), ...agent.log]) {
    expect(text.includes(secret)).toBe(false);
  }
});
