import { expect, test } from '@jest/globals';
import { authHeader, findCredentials, type CredentialSources } from './credentials.js';
import { imageName } from './image-name.js';

const NO_AUTH = { auth: { username: '', password: '', email: '', serverAddress: '' } };
const encoded = (pair: string) => ({ auth: Buffer.from(pair).toString('base64') });

interface Plugin {
  readonly helper?: string;
  readonly sources?: Partial<CredentialSources>;
}

const find = (image: string, file: object, { helper = '', sources = {} }: Plugin = {}) =>
  findCredentials(
    imageName(image),
    NO_AUTH,
    { config: '/config.json', helper },
    {
      readFile: () => Promise.resolve(JSON.stringify(file)),
      run: () => Promise.reject(new Error('no such helper')),
      ...sources,
    },
  );

test('finds credentials of a registry in a file, also under old names', async () => {
  const auths = { 'https://old.example/v1/': encoded('u:p:w'), 'new.example:5000': encoded('a:b') };
  await expect(find('old.example/app:1', { auths })).resolves.toEqual({ username: 'u', password: 'p:w' });
  await expect(find('new.example:5000/app:1', { auths })).resolves.toEqual({ username: 'a', password: 'b' });
  await expect(find('other.example/app:1', { auths })).resolves.toBeUndefined();
  expect(authHeader(undefined)).toBe('');
});

test('encodes credentials as engines decode them, with padding', () => {
  const credentials = { username: 'me', password: 'geheim??>>' };
  const text = JSON.stringify(credentials);
  expect(text.length % 3).not.toBe(0);
  const header = authHeader(credentials);
  expect(header).toMatch(/^[\w-]+=+$/);
  expect(header).toHaveLength(4 * Math.ceil(text.length / 3));
  expect(Buffer.from(header, 'base64url').toString()).toBe(text);
});

test('passes on identity tokens', async () => {
  const auths = { 'r.example': { ...encoded('u:'), identitytoken: 'jwt' } };
  await expect(find('r.example/app', { auths })).resolves.toEqual({ username: 'u', identitytoken: 'jwt' });
});

test('asks the helper of the registry, and then that of the plugin', async () => {
  const calls: unknown[] = [];
  const sources: Partial<CredentialSources> = {
    run: (program, args, input) => {
      calls.push([program, args, input]);
      return Promise.resolve('{"Username":"u","Secret":"s"}');
    },
  };
  const own = { credHelpers: { 'r.example': 'ecr' } };
  await expect(find('r.example/app', own, { sources })).resolves.toEqual({ username: 'u', password: 's' });
  await expect(find('r.example/app', {}, { helper: 'pass', sources })).resolves.toMatchObject({ username: 'u' });
  expect(calls).toEqual([
    ['docker-credential-ecr', ['get'], 'r.example'],
    ['docker-credential-pass', ['get'], 'r.example'],
  ]);
});

test('names the repository when a source fails', async () => {
  await expect(find('r.example/app', {}, { helper: 'gone' })).rejects.toThrow(
    'Failed to find docker auth for repo "r.example/app": no such helper',
  );
});
