import { expect, test } from '@jest/globals';
import { requestKey } from './render/render-messages.js';
import { TemplateSecrets } from './template-secrets.js';

const call = (name: string): string => requestKey({ kind: 'call', name, args: [] });
const read = (path: string): string => JSON.stringify({ kind: 'secret', path, values: {} });

test('declares the values of secrets, and not what describes them', () => {
  const responses = {
    [read('kv')]: { data: { data: { a: 'one', b: [{ pin: 2 }] }, metadata: { created_time: 'today' } } },
    [read('db')]: { lease_id: 'db/creds/1', data: { password: 'three' } },
    [read('token')]: { auth: { client_token: 'four', policies: ['default'] }, data: null },
    [call('secretFrom')]: { password: 'five' },
    [call('other')]: 'public',
  };
  const data = new Map(Object.entries(responses).map(([key, response]) => [key, JSON.stringify(response)]));
  expect([...new TemplateSecrets(() => data).values()]).toEqual(['one', '2', 'three', 'four', 'five']);
});

test('keeps the values that a run was started with, until the next start', () => {
  let password = 'first';
  const secrets = new TemplateSecrets(() => new Map([[read('db'), JSON.stringify({ data: { password } })]]));
  secrets.keep('start');
  password = 'second';
  expect([...secrets.values()]).toEqual(['second', 'first']);
  secrets.keep('start');
  expect([...secrets.values()]).toEqual(['second']);
});
