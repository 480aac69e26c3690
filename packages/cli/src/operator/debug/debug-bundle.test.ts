import { beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { DebugBundle } from './debug-bundle.js';
import { directoryName } from './debug-targets.js';
import { Redactor } from './redactor.js';

const SECRET = 'not-for-anybody';
let directory: string;
let bundle: DebugBundle;
beforeEach(() => {
  directory = createTempDirectory();
  bundle = new DebugBundle(directory, new Redactor([SECRET]));
});

const read = (path: string): string => readFileSync(join(directory, path), 'utf8');

describe('DebugBundle', () => {
  test('writes an index with checksums, failures and redactions', async () => {
    await bundle.writeJson('cluster/members.json', { Tags: { secret: 'x' } });
    expect(bundle.fail('the <rest>', new Error(`no ${SECRET}`))).toBe('no <redacted>');
    await bundle.close({ Name: 'test' });
    const index = JSON.parse(read('index.json')) as Record<string, unknown>;
    const digest = createHash('sha256').update(read('cluster/members.json')).digest('hex');
    expect(index).toMatchObject({
      Name: 'test',
      Redactions: 2,
      Failures: [{ What: 'the <rest>', Error: 'no <redacted>' }],
      Files: [{ Path: 'cluster/members.json', SHA256: digest }, { Path: 'redactions.json' }],
    });
    expect(JSON.parse(read('redactions.json'))).toContainEqual({
      File: 'cluster/members.json',
      What: 'Tags.secret',
      Count: 1,
    });
    expect(read('SHA256SUMS')).toContain(`${digest}  cluster/members.json\n`);
    expect(read('index.html')).toContain('<li>the &lt;rest&gt;: no &lt;redacted&gt;');
    expect(bundle.paths).toEqual(['SHA256SUMS', 'cluster/members.json', 'index.html', 'index.json', 'redactions.json']);
    for (const path of bundle.paths) expect(statSync(join(directory, path)).mode & 0o777).toBe(0o600);
  });

  test('redacts a growing text line by line, however it is split', async () => {
    const file = await bundle.openText('a/monitor.log');
    const bytes = Buffer.from(`ä ${SECRET} one\ntoken=abc\nlast token=d`);
    for (const byte of bytes) await file.write(Buffer.from([byte]));
    await file.close();
    expect(read('a/monitor.log')).toBe('ä <redacted> one\ntoken=<redacted>\nlast token=<redacted>');
  });

  test('splits a line that does not end', async () => {
    const file = await bundle.openText('long.log');
    await file.write(Buffer.alloc(70_000, 'x'));
    expect(statSync(join(directory, 'long.log')).size).toBe(70_000);
    await file.close();
  });

  test('drops binary data with a known secret and keeps other data unchanged', async () => {
    const bytes = Buffer.from([1, 2, 255]);
    await bundle.writeBytes('ok.prof', bytes, { isText: false });
    expect(readFileSync(join(directory, 'ok.prof'))).toEqual(bytes);
    await expect(bundle.writeBytes('bad.prof', Buffer.from(SECRET), { isText: false })).rejects.toThrow('dropped');
    expect(bundle.paths).toEqual(['ok.prof']);
  });
});

test.each([
  ['alder.global', /^alder\.global$/],
  ['../../etc', /^_____etc-[0-9a-f]{8}$|^_[_.]*etc-[0-9a-f]{8}$/],
  ['', /^-[0-9a-f]{8}$/],
  ['a/b', /^a_b-[0-9a-f]{8}$/],
  ['x'.repeat(200), /^x{80}-[0-9a-f]{8}$/],
])('directory name for %s', (id, name) => {
  expect(directoryName(id)).toMatch(name);
});
