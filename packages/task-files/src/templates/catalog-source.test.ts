import { afterEach, expect, test } from '@jest/globals';
import { ExampleApi } from '../testing/example-api.js';
import { TemplatedTask } from '../testing/templated-task.js';

let task: TemplatedTask;
afterEach(() => task.remove());

function create(EmbeddedTmpl: string, consul: ExampleApi | undefined, settings = {}): void {
  task = new TemplatedTask([{ EmbeddedTmpl, DestPath: 'local/a', ChangeMode: 'noop' }], {}, settings, consul);
}

test('node and nodes follow the catalog with blocking queries', async () => {
  const consul = new ExampleApi();
  consul.set('/v1/agent/self', { Config: { NodeName: 'c1' } });
  consul.set('/v1/catalog/node/c1', { Node: { Node: 'c1', Address: '10.0.0.1' }, Services: {} });
  consul.set('/v1/catalog/node/gone', null);
  consul.set('/v1/catalog/nodes', [{ Node: 'c1' }]);
  create('{{ (node).Node.Address }} {{ not (node "gone").Node }}{{ range nodes "@dc2" }} {{ .Node }}{{ end }}', consul);
  await task.prepare();
  expect(task.read('local/a')).toBe('10.0.0.1 true c1');
  consul.set('/v1/catalog/nodes', [{ Node: 'c1' }, { Node: 'c2' }]);
  await task.clock.advance(5_000);
  await task.until(() => expect(task.read('local/a')).toBe('10.0.0.1 true c1 c2'));
  expect(consul.requests).toContainEqual(expect.stringMatching(/nodes\?dc=dc2.*&index=\d+&wait=/));
});

test('datacenters are polled, and can be limited to those that respond', async () => {
  const consul = new ExampleApi();
  let reads = 0;
  consul.get = async (url) => {
    if (url.includes('datacenters')) reads += 1;
    return { status: url.includes('dc=down') ? 500 : 200, index: 0, body: '["up","down"]' };
  };
  create('{{ datacenters }} {{ datacenters true }}', consul);
  await task.prepare();
  expect(task.read('local/a')).toBe('[down up] [up]');
  await task.clock.advance(20_000);
  expect(reads).toBe(4);
  consul.get = async (url) => ({ status: url.includes('dc=') ? 500 : 200, index: 0, body: '["up","down"]' });
  await task.clock.advance(60_000);
  expect(task.read('local/a')).toBe('[down up] [up]');
});

test('a malformed response of Consul fails the task as consul_retry says', async () => {
  const consul = new ExampleApi();
  consul.set('/v1/catalog/nodes', { not: 'a list' });
  create('{{ nodes }}', consul, { consul_retry: { attempts: 2, backoff: '1h', max_backoff: '90m' } });
  const failure = task.prepare().catch((error: unknown) => error);
  await task.until(() => expect(consul.requests).toHaveLength(1));
  for (const [minutes, requests] of [
    [59, 1],
    [17, 2],
    [70, 2],
    [43, 3],
  ] as const) {
    await task.clock.advance(minutes * 60_000);
    expect(consul.requests).toHaveLength(requests);
  }
  expect(String(await failure)).toContain("Consul's response about nodes is malformed");
});

test.each([
  ['7s', '/v1/catalog/nodes?&stale&max_stale=7000ms'],
  ['0s', '/v1/catalog/nodes?'],
])('with max_stale = %s, templates request %s', async (max_stale, url) => {
  const consul = new ExampleApi();
  consul.set('/v1/catalog/nodes', []);
  create('{{ nodes }}', consul, { max_stale });
  await task.prepare();
  expect(consul.requests[0]).toBe(url);
});

test('an error does not quote the key of a certificate', async () => {
  const consul = new ExampleApi();
  const times = { ValidAfter: '2026-12-28T16:11:29Z', ValidBefore: '2026-12-31T16:11:29Z' };
  consul.set('/v1/agent/connect/ca/leaf/db', { PrivateKeyPEM: 'canary', ...times });
  create('{{ (caLeaf "db").PrivateKeyPEM | parseInt }}', consul);
  await expect(task.prepare()).rejects.toThrow('parsing "[redacted]"');
});

test.each([
  ['connect "db"', 'needs Consul'],
  ['service "db?peer=x"', 'needs Consul'],
  ['service "db?a=b"', 'health.service: invalid query parameter key "a"'],
  ['key "a?"', 'kv.get: invalid format'],
  ['key "a@dc1?ns=b"', 'kv.get: invalid format'],
  ['ls "@dc1"', 'kv.list: invalid format'],
  ['caLeaf "../a"', 'connect.caleaf: invalid format'],
])('%s fails with "%s"', async (call, message) => {
  create(`{{ ${call} }}`, undefined);
  await expect(task.prepare()).rejects.toThrow(message);
});

test('the parameters of a query reach Consul', async () => {
  const consul = new ExampleApi();
  consul.set('/v1/health/service/db', []);
  create('{{ service "a.db?peer=b&ns=c@d~e" }}', consul);
  await task.prepare();
  expect(consul.requests[0]).toContain('/db?ns=c&peer=b&dc=d&near=e&tag=a&');
});

test.each(['node', 'nodes', 'datacenters', 'caRoots'])('%s fails at once without Consul', async (name) => {
  create(`{{ ${name} }}`, undefined);
  await expect(task.prepare()).rejects.toThrow(`${name}: it needs Consul, which this node has not configured`);
});
