import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { imageOf, imagePieces, SIGNING_KEYS, VARIABLES } from '@steppe/state/internal';
import { RegionFixture } from '../testing/region-fixture.js';
import { SigningKeys } from '../workload/signing-keys.js';
import { readVariable } from './change-variable.js';
import { Variables, type VariableConditions } from './variables.js';

let region: RegionFixture;
let variables: Variables;
beforeEach(async () => {
  region = new RegionFixture();
  await region.start();
  await region.keys.rotate();
  const { state, clock } = region;
  variables = new Variables({ state, clock });
});
afterEach(() => region.stop());

const ANY: VariableConditions = { checkIndex: undefined, lockId: '' };
const put = (path: string, items: Readonly<Record<string, string>>, conditions: Partial<VariableConditions> = {}) =>
  variables.put({ namespace: 'default', path, items }, { ...ANY, ...conditions });
const read = (path: string) => {
  const snapshot = region.state.snapshot();
  const row = snapshot.get(VARIABLES, `default/${path}`);
  return row === undefined ? undefined : readVariable(snapshot, row);
};
const keys = () => region.state.snapshot().rows(SIGNING_KEYS);

test('stores a variable so that its values are only readable with the root key', async () => {
  const written = await put('db/main', { user: 'ann@shop', password: 'open sesame' });
  expect(written).toEqual({ kind: 'done', index: region.state.index, value: read('db/main') });
  expect(read('db/main')).toMatchObject({ path: 'db/main', items: { user: 'ann@shop', password: 'open sesame' } });
  const { state } = region;
  const stored = JSON.stringify([...imageOf(state.index, imagePieces(state.snapshot())).tables]);
  expect(stored).toContain('db/main');
  for (const text of ['ann@shop', 'open sesame', 'password']) expect(stored).not.toContain(text);
  for (const { id } of keys()) await state.transact((tx) => tx.delete(SIGNING_KEYS, id));
  expect(() => read('db/main')).toThrow('variable "db/main" cannot be decrypted: its root key');
});

test('encrypts the same items differently each time, and notices changes of the stored text', async () => {
  const sealed = async () => {
    await put('a', { k: 'v' });
    return region.state.snapshot().get(VARIABLES, 'default/a');
  };
  const row = await sealed();
  if (row === undefined) throw new Error('the variable is not there');
  expect((await sealed())?.sealed).not.toBe(row.sealed);
  const bytes = Buffer.from(row.sealed, 'base64');
  bytes[15] = (bytes[15] ?? 0) ^ 1;
  await region.state.transact((tx) => tx.put(VARIABLES, { ...row, sealed: bytes.toString('base64') }));
  expect(() => read('a')).toThrow('variable "a" cannot be decrypted: its content is corrupt');
});

test('writes only if the variable has the expected index', async () => {
  expect(await put('a', { k: '1' }, { checkIndex: 7 })).toEqual({ kind: 'changed', current: undefined });
  const first = await put('a', { k: '1' }, { checkIndex: 0 });
  if (first.kind !== 'done') throw new Error('it was not written');
  expect(await put('a', { k: '2' }, { checkIndex: 0 })).toEqual({ kind: 'changed', current: first.value });
  expect(await put('a', { k: '2' }, { checkIndex: first.index })).toMatchObject({ kind: 'done' });
  const key = { namespace: 'default', path: 'a' };
  expect(await variables.delete(key, { ...ANY, checkIndex: first.index })).toMatchObject({ kind: 'changed' });
  expect(await variables.delete(key, ANY)).toMatchObject({ kind: 'done' });
  expect(read('a')).toBeUndefined();
  expect(await variables.delete(key, ANY)).toMatchObject({ kind: 'done' });
});

describe('refuses', () => {
  test.each([
    ['a b', 'invalid path "a b"'],
    ['x'.repeat(129), `invalid path "${'x'.repeat(129)}"`],
    [
      'nomad',
      '"nomad" is a reserved top-level directory path, but you may write variables to "nomad/jobs", "nomad/job-templates", "nomad/sentinel", or below',
    ],
    [
      'nomad/x',
      'only paths at "nomad/jobs" or "nomad/job-templates" and below are valid paths under the top-level "nomad" directory',
    ],
    [
      'nomad/job-templates/a/b',
      '"nomad/job-templates" is a reserved directory path, but you may write variables at the level below it, for example, "nomad/job-templates/template-name"',
    ],
  ])('the path %s', async (path, message) => {
    await expect(put(path, { k: 'v' })).rejects.toMatchObject({ code: 'VARIABLE_REFUSED', message });
  });

  test('more than 64 KiB, no items, and namespaces that do not exist', async () => {
    expect(await put('nomad/jobs/web', { k: 'x'.repeat(65_535) })).toMatchObject({ kind: 'done' });
    await expect(put('a', { k: 'x'.repeat(65_536) })).rejects.toThrow('variables are limited to 64KiB in total size');
    await expect(put('a', {})).rejects.toThrow('variable missing required Items object');
    const write = variables.put({ namespace: 'none', path: 'a', items: { k: 'v' } }, ANY);
    await expect(write).rejects.toThrow('variable "a" is in nonexistent namespace "none"');
  });
});

describe('root keys', () => {
  test('stay as long as variables need them, and a full rotation encrypts everything again', async () => {
    const paths = Array.from({ length: 50 }, (_, n) => `p${n}`);
    for (const path of paths) await put(path, { k: path });
    const before = paths.map(read);
    const [old] = keys();
    const id = old?.id ?? '';
    await expect(region.keys.remove(id, { force: true })).rejects.toThrow('active root key cannot be deleted');
    await region.keys.rotate();
    await expect(region.keys.remove(id, { force: true })).rejects.toThrow('root key in use, cannot delete');
    await expect(region.keys.remove('x', { force: true })).rejects.toMatchObject({ code: 'ROOT_KEY_NOT_FOUND' });
    expect(paths.map(read)).toEqual(before);
    const { value: newest } = await region.keys.rotate({ full: true });
    expect(
      keys()
        .map(({ state }) => state)
        .toSorted(),
    ).toEqual(['active', 'rekeying', 'rekeying']);
    await region.settle();
    expect(
      keys()
        .map(({ state }) => state)
        .toSorted(),
    ).toEqual(['active', 'inactive', 'inactive']);
    expect(
      new Set(
        region.state
          .snapshot()
          .rows(VARIABLES)
          .map(({ keyId }) => keyId),
      ),
    ).toEqual(new Set([newest.id]));
    // The indexes for check-and-set stay the same, too.
    expect(paths.map(read)).toEqual(before);
    await region.keys.remove(id, { force: false });
    expect(keys()).toHaveLength(2);
  });

  test('can be published before they are used', async () => {
    const { state, leadership, clock, random, logger } = region;
    const options = { rotationThresholdMs: 86_400_000, gcThresholdMs: 3_600_000, intervalMs: 1_000 };
    const signingKeys = new SigningKeys(options, { state, leadership, clock, random, logger });
    await signingKeys.start();
    const { value: next } = await signingKeys.rotate({ publishTimeMs: clock.now() + 5_000 });
    const stateOf = () => keys().find(({ id }) => id === next.id)?.state;
    await region.settle(4_000);
    expect(stateOf()).toBe('prepublished');
    await region.settle(2_000);
    expect(stateOf()).toBe('active');
    expect(
      keys()
        .map(({ state: each }) => each)
        .toSorted(),
    ).toEqual(['active', 'inactive']);
    await expect(signingKeys.rotate({ full: true, publishTimeMs: 1 })).rejects.toMatchObject({
      code: 'ROOT_KEY_REFUSED',
    });
    await signingKeys.stop();
  });

  test('are created before the first variable of a new region is written', async () => {
    for (const { id } of keys()) await region.state.transact((tx) => tx.delete(SIGNING_KEYS, id));
    const written = put('a', { k: 'v' });
    await region.keys.rotate();
    expect(await written).toMatchObject({ kind: 'done' });
  });
});
