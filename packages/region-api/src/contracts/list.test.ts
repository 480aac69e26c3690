import { expect, test } from '@jest/globals';
import { HTTP_ERRORS } from '@steppe/http/internal';
import { AGENT_ERRORS } from '@steppe/agent-core/internal';
import { REGION_ERRORS } from '@steppe/region';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { RESOURCE_CONTRACTS } from './list.js';

const source = new URL('../', import.meta.url);
const read = (url: URL): string => readFileSync(url, 'utf8');
const listed = Array.from(
  read(new URL('resources.ts', source)).matchAll(/'\.\/([\w-]+)\/module\.js'/g),
  ([, name]) => `${name}`,
).toSorted();

test('resources.ts lists every directory with a contract', () => {
  expect(readdirSync(source).filter((name) => existsSync(new URL(`${name}/contract.ts`, source)))).toEqual(listed);
});

test('every contract has the name of its directory', () => {
  expect(RESOURCE_CONTRACTS.map(({ name }) => name).toSorted()).toEqual(listed);
});

/** The packages that a file loads, also through other files. Encoders may name the types of what they encode. */
function packagesOf(file: URL, seen = new Set<string>()): readonly string[] {
  if (seen.has(file.href)) return [];
  seen.add(file.href);
  const code = read(file).replaceAll(/^import type [^;]*;/gm, '');
  return Array.from(code.matchAll(/ from '([^']+)';/g), ([, from = '']) =>
    from.startsWith('.') ? packagesOf(new URL(from.replace(/\.js$/, '.ts'), file), seen) : [from],
  ).flat();
}

test('contracts load no package of the server role', () => {
  const packages = packagesOf(new URL('contracts/index.ts', source));
  expect(packages).toContain('@steppe/http');
  expect(packages.filter((name) => /^@steppe\/(region|state|scheduler|gossip|etcd-members)(\/|$)/.test(name))).toEqual(
    [],
  );
});

test('every error code has one status, including those of the region', () => {
  const codes = [HTTP_ERRORS, AGENT_ERRORS, ...RESOURCE_CONTRACTS.map(({ errors }) => errors)].flatMap(Object.keys);
  expect(codes.filter((code, at) => codes.indexOf(code) !== at)).toEqual([]);
  expect(codes).toEqual(expect.arrayContaining(Object.keys(REGION_ERRORS)));
});
