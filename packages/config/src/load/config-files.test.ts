import { beforeAll, expect, test } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { diskFiles } from './config-files.js';

let directory: string;
beforeAll(() => {
  directory = createTempDirectory();
  writeFileSync(join(directory, 'a.hcl'), 'region = "north"');
  symlinkSync(join(directory, 'a.hcl'), join(directory, 'b.hcl'));
  mkdirSync(join(directory, 'inner'));
});

test('lists files and links to files, but not directories', () => {
  expect(diskFiles.listFiles(directory).toSorted()).toEqual(['a.hcl', 'b.hcl']);
  expect(diskFiles.isFolder(directory)).toBe(true);
  expect(diskFiles.readFile(join(directory, 'b.hcl'))).toBe('region = "north"');
});

test('reads a file in any Unicode encoding and rejects others', () => {
  const path = join(directory, 'saved.conf');
  writeFileSync(path, '\ufeffname = "Zoë"\r\n', 'utf16le');
  expect(diskFiles.readFile(path)).toBe('name = "Zoë"\n');
  writeFileSync(path, 'name = "Zo\u00eb"\n', 'latin1');
  expect(() => diskFiles.readFile(path)).toThrow('line 1, column 11 is not UTF-8');
  rmSync(path);
});

test('errors name the system call and the path, as in Nomad', () => {
  const missing = join(directory, 'none');
  expect(() => diskFiles.isFolder(missing)).toThrow(`stat ${missing}: no such file or directory`);
  expect(() => diskFiles.readFile(missing)).toThrow(`open ${missing}: no such file or directory`);
  expect(() => diskFiles.isFolder('http://127.0.0.1/agent.hcl')).toThrow('this is a URL, but only files can be read');
  expect(() => diskFiles.readFile(directory)).toThrow(`open ${directory}: is a directory`);
});
