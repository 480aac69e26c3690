import { expect, test } from '@jest/globals';
import type { ApiClient } from '@steppe/api';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { generateKeyPairSync } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { authorityOf, parseCertificate, pathOf, type Certificate } from '../job/certificates.js';
import { CertificateStore, UNUSED_FILE_MS } from './certificate-store.js';
import { createKeyPair } from './test-key-pair.js';

const DAY_MS = 86_400_000;
const NOW = { authority: authorityOf(''), nowMs: Date.UTC(2031, 0) };

async function certify(host: string, days = 90, changes: object = {}, nowMs = NOW.nowMs): Promise<Certificate> {
  const items = { ...(await createKeyPair(host, nowMs, days * DAY_MS)), authority: NOW.authority, ...changes };
  return parseCertificate(items) as Certificate;
}

function createRegion() {
  const variables = new Map<string, { Path: string; ModifyIndex: number; Items: object }>();
  let index = 0;
  const client = {
    get: async (route: string, { path = '' }) => (route === '/v1/vars' ? [...variables.values()] : variables.get(path)),
    put: async (_: string, { path = '' }, { Items = {} }) =>
      variables.set(path, { Path: path, ModifyIndex: (index += 1), Items }),
    delete: async (_: string, { path = '' }) => variables.delete(path),
  } as unknown as ApiClient;
  return (directory = createTempDirectory(), server = '') => new CertificateStore({ directory, server }, client, NOW);
}

async function exchange(store: CertificateStore): Promise<CertificateStore> {
  for (let round = 0; round < 2; round += 1) await store.readVariables().then(() => store.writeVariables(NOW));
  return store;
}

const namesIn = (store: CertificateStore) => store.all.flatMap(({ names }) => names).toSorted();

test('the account and a new certificate outlast a restart without servers, and a move', async () => {
  const [open, directory] = [createRegion(), createTempDirectory()];
  const [first, certificate] = [open(directory), await certify('a.test')];
  const key = first.requireAccountKey();
  first.add(certificate);
  first.saveOwnState();
  for (const store of [open(directory), await exchange(open(directory)), open(directory), await exchange(open())])
    expect([store.requireAccountKey(), namesIn(store)]).toEqual([key, ['a.test']]);
  expect(readFileSync(open(directory).all[0]?.key ?? '', 'utf8')).toContain(certificate.key);
  expect((await exchange(open(directory, 'https://other.test/'))).requireAccountKey()).not.toBe(key);
});

test('it adopts what 0.5.0 has left, and deletes those files only after the time for a rollback', async () => {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 1_024 });
  const [copied, issued] = [await certify('copied.test'), await certify('issued.test')];
  const acme = {
    Account: { PrivateKey: privateKey.export({ type: 'pkcs1', format: 'der' }).toString('base64') },
    Certificates: [{ certificate: btoa(issued.chain), key: btoa(issued.key) }],
  };
  const directory = writeFiles(createTempDirectory(), {
    'variables.json': JSON.stringify({ [pathOf(copied)]: { ...copied, version: '1 1' } }),
    [`issuer-${NOW.authority}-id.json`]: JSON.stringify({ acme }),
  });
  const open = createRegion();
  const store = open(directory);
  expect(namesIn(store)).toEqual(['copied.test', 'issued.test']);
  await exchange(store);
  expect((await exchange(open())).requireAccountKey()).toBe(privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const countAfter = async (ms: number) => {
    await store.prune({ presented: [], hosts: [], maxUnused: new Map() }, NOW.nowMs + ms);
    return readdirSync(directory).filter((name) => /^(?:issuer|variables)/.test(name)).length;
  };
  expect([await countAfter(0), await countAfter(UNUSED_FILE_MS)]).toEqual([2, 0]);
});

test('a renewal replaces a certificate that would last longer', async () => {
  const store = createRegion()();
  store.add(await certify('a.test', 90, {}, NOW.nowMs - 61 * DAY_MS));
  (await exchange(store)).add(await certify('a.test', 6));
  expect((await exchange(store)).all).toMatchObject([{ untilMs: NOW.nowMs + 6 * DAY_MS }]);
});

test('a namespace loses only its own oldest certificates that no domain needs', async () => {
  const store = createRegion()();
  for (const [at, host] of ['used.a', 'oldest.a', 'old.b', 'old.a', 'new.a'].entries())
    store.add(await certify(host, 10 + at, { namespace: host.slice(-1) }));
  await exchange(store);
  await store.prune({ presented: [], hosts: ['used.a'], maxUnused: new Map([['a', 2]]) }, NOW.nowMs);
  expect(namesIn(await exchange(store))).toEqual(['new.a', 'old.a', 'old.b', 'used.a']);
});
