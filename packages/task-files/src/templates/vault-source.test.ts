import { afterEach, expect, test } from '@jest/globals';
import type { StoredSecret, StoreRequest } from '@steppe/extension/internal';
import { TemplatedTask } from '../testing/templated-task.js';

let task: TemplatedTask;
let opened: string[];
afterEach(() => task.remove());

function open({ operation, path, values }: StoreRequest): StoredSecret {
  opened.push([operation, path, ...Object.values(values)].join(' '));
  return {
    async follow({ answered }) {
      await Promise.resolve();
      answered(JSON.stringify({ data: { name: `${path}-value`, long: 'hunter2'.repeat(9), pin: 987_654 } }));
    },
    values: async () => ({}),
    renew: async () => false,
  };
}

function withTemplates(...sources: readonly string[]): TemplatedTask {
  opened = [];
  task = new TemplatedTask(sources.map((EmbeddedTmpl, n) => ({ EmbeddedTmpl, DestPath: `local/${n}` })));
  return task.withStore({ open });
}

test('equal calls of a task share one secret', async () => {
  await withTemplates(
    '{{ pkiCert "p" "a=1" "b=2" }}{{ secret "s" }}',
    '{{ secret "/s" }}{{ pkiCert "p" "b=2" "a=1" }}',
  ).prepare();
  expect(opened).toEqual(['issue p 1 2', 'read s']);
});

test('nothing is written with the placeholder of missing data', async () => {
  await withTemplates(
    '{{ $n := "" }}{{ with secret "a" }}{{ $n = .Data.name }}{{ end }}{{ secret "w" (print "k=" $n) }}',
  ).prepare();
  expect(opened).toEqual(['read a', 'write w a-value']);
});

test('a secret is kept while a rendering stops before it for other data', async () => {
  await withTemplates('{{ with secret "a" }}{{ (secret "b").Data.name }}{{ end }}{{ secret "db" }}').prepare();
  expect(opened).toEqual(['read a', 'read db', 'read b']);
});

test.each([
  '{{ parseInt (secret "a").Data.name }}',
  '{{ parseJSON (secret "a").Data.long }}',
  '{{ add 1 (secret "a").Data.pin }}',
  '{{ secret "a" "password=hunter2" "oops" }}',
  '{{ secret "a" "hunter2" }}',
  '{{ (secret "a" "password=hunter2").Nothing }}',
  '{{ "hunter2" | secret "a" }}',
  '{{ (pkiCert "a" "key=hunter2" 1).Cert }}',
])('the error of %s quotes no secret', async (source) => {
  const error = await withTemplates(source)
    .prepare()
    .then(String, (failure: Error) => failure.message);
  expect(error).toMatch(/^Template failed/);
  expect(error).not.toMatch(/hunter2|987654|a-value/);
});

test('the secret in a variable stays known when it is no longer watched, and after a restart of the agent', async () => {
  opened = [];
  const template = { EmbeddedTmpl: 'A={{ (secret "a").Data.name }}', DestPath: 'local/a', Envvars: true, Once: true };
  task = new TemplatedTask([template], { Vault: {} }).withStore({ open });
  await task.prepare();
  expect(task.secretValues()).toContain('a-value');
  // Vault is down, so that the value can only come from the variable.
  task.withStore({ open: (request) => ({ ...open(request), follow: async () => undefined }) }).restartAgent();
  await task.resume();
  expect(task.secretValues()).toEqual(['a-value']);
});

test('a node without Vault says so', async () => {
  task = new TemplatedTask([{ EmbeddedTmpl: '{{ pkiCert "a" }}', DestPath: 'local/a' }]);
  await expect(task.prepare()).rejects.toThrow('needs Vault, which this node has not configured');
});
