import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInMemory, startScriptedAgent, type Script, type ScriptedAgent } from '../testing/scripted-agent.js';

const VARIABLE = {
  Namespace: 'default',
  Path: 'shop/db',
  CreateIndex: 36,
  ModifyIndex: 38,
  CreateTime: 1_798_055_883_684_000_000,
  ModifyTime: 1_798_055_884_349_000_000,
  Items: { user: 'ann', 'max-conn': '5' },
};

let directory = '';
let agent: ScriptedAgent | undefined;
beforeEach(() => {
  directory = createTempDirectory();
});
afterEach(async () => {
  await agent?.stop();
});
const start = async (script: Script): Promise<ScriptedAgent> => {
  agent = await startScriptedAgent(script);
  return agent;
};
const fileWith = (name: string, text: string): string => {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
};

describe('var get', () => {
  test.each([
    [
      'table',
      [
        'Namespace   = default',
        'Path        = shop/db',
        'Create Time = 2026-12-23T19:58:03Z',
        'Modify Time = 2026-12-23T19:58:04Z',
        'Check Index = 38',
        '',
        'Items',
        'max-conn = 5',
        'user     = ann',
        '',
      ].join('\n'),
    ],
    ['json', `${JSON.stringify({ ...VARIABLE, Items: { 'max-conn': '5', user: 'ann' } }, undefined, 2)}\n`],
    ['none', ''],
  ])('shows a variable as %s', async (format, text) => {
    const { run } = await start({ 'GET /v1/var/shop/db': VARIABLE });
    expect(await run('var get', ['-out', format, 'shop/db'])).toEqual({ code: 0, out: text, error: '' });
    const isTerminal = format === 'table';
    if (format !== 'none') expect((await run('var get', ['shop/db'], '', { isTerminal })).out).toBe(text);
  });

  test('prints what var put reads, a template, or the value of one item', async () => {
    const { run, requests } = await start({ 'GET /v1/var/shop/db': VARIABLE, 'PUT /v1/var/shop/db': VARIABLE });
    const { out } = await run('var get', ['-out=hcl', 'shop/db']);
    await run('var put', [`@${fileWith('db.hcl', out)}`]);
    expect(requests.at(-1)).toMatchObject({
      query: { namespace: 'default', cas: '38' },
      body: { Path: 'shop/db', Items: VARIABLE.Items },
    });
    const template = ['-out=go-template', '-template={{.Path}}: {{.Items.user}}'];
    expect((await run('var get', [...template, 'shop/db'])).out).toBe('shop/db: ann\n');
    expect((await run('var get', ['-item=user', 'shop/db'])).out).toBe('ann');
    expect(await run('var get', ['-item=x', 'shop/db'])).toMatchObject({
      code: 1,
      error: 'Variable does not contain "x" item\n',
    });
    expect(await run('var get', ['other'])).toMatchObject({ code: 1, error: 'Variable not found\n' });
  });
});

describe('var put', () => {
  test('combines a specification with arguments, whose values may come from files and standard input', async () => {
    const { run, requests } = await start({ 'PUT /v1/var/a/b': VARIABLE });
    const file = fileWith('x.nv.hcl', 'path = "x"\nnamespace = "team"\nitems {\n  a = 1\n  b = "2"\n  c = "3"\n}\n');
    const args = ['a/b', `@${file}`, `file=@${fileWith('f', 'line\n')}`, 'in=-', 'at=\\@x', 'b=', 'c=d=e'];
    expect(await run('var put', args, 'typed\n')).toMatchObject({ code: 0, error: '' });
    expect(requests).toMatchObject([
      {
        query: { namespace: 'team', cas: '0' },
        body: { Path: 'a/b', Items: { a: '1', file: 'line\n', in: 'typed\n', at: '@x', c: 'd=e' } },
      },
    ]);
    await run('var put', ['-force', '-'], JSON.stringify({ Path: 'a/b', Items: { k: 'v' } }));
    expect(requests[1]).toMatchObject({ query: {}, body: { Items: { k: 'v' } } });
    expect(requests[1]?.query).not.toHaveProperty('cas');
  });

  test('tells why a variable that has changed is not replaced', async () => {
    const { run } = await start({
      'PUT /v1/var/a': () => ({ status: 409, body: VARIABLE }),
      'PUT /v1/var/locked': () => ({ status: 409, body: { Path: 'locked', ModifyIndex: 0, ModifyTime: 0 } }),
    });
    const changed = await run('var put', ['a', 'k=v']);
    expect(changed.code).toBe(1);
    expect(changed.error).toContain('Your provided check-index (0) does not match the server-side index (38).');
    expect(changed.error).not.toContain('ann');
    expect((await run('var put', ['-force', 'locked', 'k=v'])).error).toBe('Variable "locked" is locked\n');
  });

  test('warns about names that templates cannot write after a dot', async () => {
    const { run } = await start({ 'PUT /v1/var/a': VARIABLE });
    const { code, error } = await run('var put', ['a', 'max-conn=5', 'ok_1=x']);
    expect(code).toBe(0);
    expect(error).toContain(
      `1 warning:\n\n* "max-conn" contains characters ["-"] that require the 'index' function for direct access`,
    );
  });

  test.each([
    [[], 'Not enough arguments (expected >1, got 0)'],
    [['a'], 'Must supply data'],
    [['/a', 'k=v'], 'variable path "/a" has a leading or double slash'],
    [['a//b', 'k=v'], 'has a leading or double slash'],
    [['a', 'b'], 'invalid key/value pair "b": format must be key=value'],
    [['a', 'x=-', 'y=-'], 'invalid key/value pair "y": stdin already consumed'],
    [['a', '@x.yaml'], 'Unable to determine format of x.yaml'],
    [['-check-index=x', 'a', 'k=v'], 'Invalid -check-index value "x": not parsable as uint64'],
    [['-out=terse', 'a', 'k=v'], 'valid values are [go-template, hcl, json, none, table]'],
    [['-in=yaml', 'a', 'k=v'], 'valid values are [hcl, json]'],
  ])('refuses %j', async (args, problem) => {
    const { run, requests } = await start({});
    const { code, error } = await run('var put', args);
    expect([code, error]).toEqual([1, expect.stringContaining(problem)]);
    expect(requests).toEqual([]);
  });

  test('does not repeat secrets of a file with errors', async () => {
    const { run } = await start({});
    const file = fileWith('x.json', '{"Items": {"k": "hidden" "l": 1}}');
    const { error } = await run('var put', ['a', `@${file}`]);
    expect(error).toMatch(/^Failed to parse variable data: it is not JSON/);
    expect(error).not.toContain('hidden');
  });
});

test('var list shows paths and times, or only paths, and the token of the next page', async () => {
  const { Items: _, ...metadata } = VARIABLE;
  const { run, seen } = await start({
    'GET /v1/vars': () => ({ headers: { 'X-Nomad-NextToken': 'default/z' }, body: [metadata] }),
  });
  const table = await run('var list', ['-out=table', '-per-page=1', 'shop/']);
  expect(table).toEqual({
    code: 0,
    out: 'Namespace  Path     Last Updated\ndefault    shop/db  2026-12-23T19:58:04Z\n',
    error: 'Next page token: default/z\n',
  });
  expect((await run('var list', ['-out=terse'])).out).toBe('shop/db\n');
  expect((await run('var list', ['-out=terse', '-namespace=*'])).out).toBe('default  shop/db\n');
  expect(JSON.parse((await run('var list')).out)).toEqual([metadata]);
  expect(seen()[0]).toBe('GET /v1/vars?prefix=shop%2F&per_page=1');
});

test('var purge deletes a variable', async () => {
  const { run, seen } = await start({ 'DELETE /v1/var/a/b': () => ({ status: 204, body: '' }) });
  expect(await run('var purge', ['-check-index=5', 'a/b'])).toMatchObject({
    code: 0,
    out: 'Successfully purged variable "a/b"!\n',
  });
  expect(seen()).toEqual(['DELETE /v1/var/a/b?cas=5']);
});

test.each(['hcl', 'json'])(
  'var init writes an example as %s that var put reads, and overwrites nothing',
  async (out) => {
    const file = join(directory, `x.${out}`);
    const init = () => runInMemory(['var', 'init', '-out', out, file]);
    expect(await init()).toEqual({ code: 0, out: `Example variable specification written to ${file}\n`, error: '' });
    expect(await init()).toMatchObject({ code: 1, error: `File "${file}" already exists\n` });
    const { run, requests } = await start({ 'PUT /v1/var/a': VARIABLE });
    await run('var put', ['a', `@${file}`]);
    expect(requests[0]?.body).toEqual({ Path: 'a', Items: { key1: 'value 1', key2: 'value 2' } });
    expect(existsSync(file) && readFileSync(file, 'utf8')).toContain('value 1');
  },
);

test('operator root keyring lists, rotates and removes keys', async () => {
  const key = { KeyID: '9a7b2744-a30c-7c42-ef8f-f5c5bcccf0d7', State: 'active', CreateTime: VARIABLE.CreateTime };
  const old = { ...key, KeyID: 'cb13abac-a969-0ce9-5431-40e3d42aa8a5', State: 'inactive' };
  const { run, seen } = await start({
    'GET /v1/operator/keyring/keys': [key, old],
    'PUT /v1/operator/keyring/rotate': { Key: key },
    [`DELETE /v1/operator/keyring/key/${old.KeyID}`]: { Index: 7 },
  });
  expect((await run('operator root keyring list')).out).toBe(
    [
      'Key       State     Create Time           Publish Time',
      '9a7b2744  active    2026-12-23T19:58:03Z  <none>',
      'cb13abac  inactive  2026-12-23T19:58:03Z  <none>',
      '',
    ].join('\n'),
  );
  expect((await run('operator root keyring rotate', ['-full', '-verbose'])).out).toContain(`\n${key.KeyID}  active`);
  await run('operator root keyring rotate', ['-prepublish=1h']);
  expect(seen().at(-1)).toMatch(/rotate\?publish_time=\d{19}$/);
  expect((await run('operator root keyring remove', ['cb13'])).out).toBe(`Removed encryption key ${old.KeyID}\n`);
  expect((await run('operator root keyring remove', ['x'])).error).toBe(
    'No encryption key(s) with prefix or ID "x" found\n',
  );
  expect(seen()).toContain('PUT /v1/operator/keyring/rotate?full=true');
});

describe('var lock', () => {
  const LOCK = { ID: 'c1baee7f-f895-ea59-43a6-41efcd6f9538', TTL: '20s', LockDelay: '15s' };

  test('runs a command once it has the lock, exits with its code, and releases the lock', async () => {
    let tries = 0;
    const { run, seen, requests } = await start({
      'PUT /v1/var/a': ({ query }) => {
        tries += 1;
        return tries === 1
          ? { status: 409, body: {} }
          : { body: query['lock-acquire'] === undefined ? {} : { Lock: LOCK } };
      },
    });
    const file = join(directory, 'out');
    const command = ['a', 'echo', '-n', `hi > ${file};`, 'exit 3'];
    const { code, error } = await run('var lock', ['-ttl=20s', '-backoff=1ms', ...command], '', {
      environment: { SHELL: '/bin/sh', PATH: process.env['PATH'] },
    });
    expect([code, error, readFileSync(file, 'utf8').replace('-n ', '')]).toEqual([
      3,
      '',
      expect.stringMatching(/^hi\n?$/),
    ]);
    expect(seen().filter((each) => !each.includes('lock-renew'))).toEqual([
      'PUT /v1/var/a?lock-acquire=',
      'PUT /v1/var/a?lock-acquire=',
      'PUT /v1/var/a?lock-release=',
    ]);
    expect(requests[0]?.body).toEqual({ Path: 'a', Items: {}, Lock: { TTL: '20s' } });
    expect(requests.at(-1)?.body).toEqual({ Lock: { ID: LOCK.ID } });
  });

  test('ends the command when the lock is lost', async () => {
    const { run } = await start({
      'PUT /v1/var/a': ({ query }) =>
        query['lock-acquire'] === undefined
          ? { status: 409, body: 'attempting to modify locked variable' }
          : { body: { Lock: { ...LOCK, TTL: '6s' } } },
    });
    const { code, error } = await run('var lock', ['-shell=false', 'a', 'sleep', '600'], '', {
      environment: { PATH: process.env['PATH'] },
    });
    expect([code, error]).toEqual([143, expect.stringMatching(/^Lock error: the lock is lost: .*409/)]);
  });

  test('runs nothing if somebody else holds the lock and it may not wait', async () => {
    const { run, seen } = await start({ 'PUT /v1/var/a': () => ({ status: 409, body: {} }) });
    const { code, error } = await run('var lock', ['-early-return', '-verbose', 'a', 'exit', '3']);
    expect([code, error]).toEqual([0, expect.stringContaining('The lock is already held')]);
    expect(seen()).toHaveLength(1);
  });
});
