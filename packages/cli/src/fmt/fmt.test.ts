import { beforeEach, describe, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { chmodSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInMemory } from '../testing/scripted-agent.js';

let directory = '';
beforeEach(() => {
  directory = createTempDirectory();
});

const at = (name: string): string => join(directory, name);
const saved = (name: string, text: string | Uint8Array): string => {
  mkdirSync(join(at(name), '..'), { recursive: true });
  writeFileSync(at(name), text);
  return at(name);
};
const fmt = async (...args: readonly string[]) => {
  const { code, out, error } = await runInMemory(['fmt', ...args]);
  return { code, out: out.replaceAll(`${directory}/`, ''), error: error.replaceAll(`${directory}/`, '') };
};

describe('fmt of files', () => {
  test('formats the files of a directory, with -recursive also those of subdirectories', async () => {
    for (const name of ['b.nomad', 'a.hcl', 'c.txt', 'sub/d.hcl', '.git/refs/fix.hcl']) saved(name, 'a=1');
    saved('same.hcl', 'a = 1\n');
    symlinkSync(at('nowhere'), at('.#a.hcl'));
    expect(await fmt(directory)).toEqual({ code: 0, out: 'a.hcl\nb.nomad\n', error: '' });
    expect(await fmt('-recursive', directory)).toEqual({ code: 0, out: 'sub/d.hcl\n', error: '' });
    expect(readFileSync(at('sub/d.hcl'), 'utf8')).toBe('a = 1');
    expect(readFileSync(at('c.txt'), 'utf8')).toBe('a=1');
  });

  test('-check writes nothing and fails if a file would change', async () => {
    const file = saved('a.hcl', 'a=1\n');
    expect(await fmt('-check', file)).toEqual({ code: 1, out: 'a.hcl\n', error: '' });
    expect(readFileSync(file, 'utf8')).toBe('a=1\n');
    expect(await fmt('-write=false', file)).toMatchObject({ code: 0, out: 'a.hcl\n' });
    expect(await fmt('-list=false', file)).toEqual({ code: 0, out: '', error: '' });
    expect(await fmt('-check', file)).toEqual({ code: 0, out: '', error: '' });
  });

  test.each([
    ['-check', 'Flags go before the arguments: -check must come before a.hcl'],
    ['--check=true', 'Flags go before the arguments: --check=true must come before a.hcl'],
    ['-chek', 'Unknown flag -chek; arguments that begin with a dash go after --'],
  ])('refuses %s after a file without writing anything', async (flag, told) => {
    const file = saved('a.hcl', 'a=1');
    const { code, out, error } = await fmt(file, flag);
    expect([code, out, error.split('\n')[0]]).toEqual([1, '', told]);
    expect(readFileSync(file, 'utf8')).toBe('a=1');
    // After `--` it is a file name.
    expect((await fmt('--', file, flag)).error).toBe(`${flag}: no such file or directory\n`);
  });

  test('reports an invalid file in one line and continues with the others', async () => {
    const paths = [
      at('missing.hcl'),
      saved('notes.txt', ''),
      saved('broken.hcl', 'a = {'),
      saved('old.hcl', Buffer.from('a = "é"', 'latin1')),
      saved('good.hcl', 'a=1'),
    ];
    const { code, out, error } = await fmt(...paths);
    expect([code, out]).toEqual([1, 'good.hcl\n']);
    const lines = error.trimEnd().split('\n');
    expect(lines.map((line) => line.split(':')[0])).toEqual(['missing.hcl', 'notes.txt', 'broken.hcl', 'old.hcl']);
    expect(lines[3]).toContain('line 1, column 6 is not UTF-8');
  });

  test('preserves the mode, and writes UTF-8', async () => {
    const [before, after] = ['\ufeffa="é"\n', 'a = "é"\n'];
    const utf16 = saved('utf16.hcl', Buffer.from(before, 'utf16le'));
    const bigEndian = saved('big-endian.hcl', Buffer.from(before, 'utf16le').swap16());
    const utf8 = saved('utf8.hcl', before);
    chmodSync(utf8, 0o600);
    expect(await fmt(directory)).toMatchObject({ code: 0, error: '' });
    for (const file of [utf8, utf16, bigEndian]) expect(readFileSync(file, 'utf8')).toBe(after);
    expect(statSync(utf8).mode & 0o777).toBe(0o600);
  });
});

describe('fmt of standard input', () => {
  test.each([
    [['-'], 'a=1', { code: 0, out: 'a = 1', error: '' }],
    [['-check', '-'], 'a=1', { code: 1, out: 'a = 1', error: '' }],
    [['-check', '-'], 'a = 1', { code: 0, out: 'a = 1', error: '' }],
  ])('%j of %j', async (args, input, result) => {
    expect(await runInMemory(['fmt', ...args], input)).toEqual(result);
  });

  test('refuses text that is not HCL, and other paths besides standard input', async () => {
    expect(await runInMemory(['fmt', '-'], 'a =')).toMatchObject({ code: 1, out: '', error: /^stdin:1,4/ });
    const { code, error } = await runInMemory(['fmt', '-', 'a.hcl']);
    expect([code, error.split('\n')[0]]).toEqual([1, '"-" cannot be combined with other paths']);
  });
});
