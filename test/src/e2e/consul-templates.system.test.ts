import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ConsulServer, eventually, hasConsul, jobSpec, skipUnless } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';

interface Alloc {
  readonly ID: string;
  readonly TaskStates: { readonly main?: { readonly Events: readonly { readonly DisplayMessage: string }[] } } | null;
}

const ANONYMOUS_TOKEN = '00000000-0000-0000-0000-000000000002';
const ANONYMOUS_RULES = `
  key_prefix "open/" { policy = "read" }
  key "open/some/hidden" { policy = "deny" }
  service "db" { policy = "read" }`;

skipUnless(
  describe,
  hasConsul,
  'Consul is not installed',
)('templates on a Consul with ACLs', () => {
  const cluster = new Cluster();
  const consul = new ConsulServer({ acl: true });
  let agent: BuiltAgent;

  beforeAll(async () => {
    cluster.onStop(() => consul.stop());
    await consul.restart();
    await eventually(() => consul.request('PUT', 'acl/policy', { Name: 'open', Rules: ANONYMOUS_RULES }));
    await eventually(() => consul.request('PUT', `acl/token/${ANONYMOUS_TOKEN}`, { Policies: [{ Name: 'open' }] }));
    const config = `
      consul { address = "${consul.address}" token = "${consul.rootToken}" timeout = "1m" auto_advertise = false }
      plugin "raw_exec" { config { enabled = true } }
      client { enabled = true template { wait { min = "10ms" max = "100ms" } } }`;
    agent = cluster.addServer({ name: 'alder', config });
    await cluster.start();
  });
  afterAll(() => cluster.stop());

  const set = (key: string, value: string): Promise<unknown> => consul.request('PUT', `kv/${key}`, Buffer.from(value));

  async function run(id: string, EmbeddedTmpl: string): Promise<void> {
    const task = {
      Resources: { CPU: 1, MemoryMB: 32 },
      Services: [{ Name: id }],
      Templates: [{ EmbeddedTmpl, DestPath: 'local/out', ChangeMode: 'noop' }],
    };
    await agent.put('/v1/jobs', { Job: jobSpec(id, { task }) });
  }

  const readAlloc = async (id: string): Promise<Alloc | undefined> =>
    (await agent.json<Alloc[]>(`/v1/job/${id}/allocations`))[0];

  const readEvents = async (id: string): Promise<string> =>
    ((await readAlloc(id))?.TaskStates?.main?.Events ?? []).map(({ DisplayMessage }) => DisplayMessage).join('\n');

  const waitForOutput = (id: string, output: string): Promise<void> =>
    eventually(async () => {
      const file = join(cluster.directory, agent.name, 'alloc', (await readAlloc(id))?.ID ?? '', 'main/local/out');
      expect(readFileSync(file, 'utf8')).toBe(output);
    });

  test('a template with more keys than Consul allows connections sees changes, and starves nothing', async () => {
    await set('open/many/0', 'a');
    await run('busy', '{{ range $n := loop 600 }}{{ keyOrDefault (print "open/many/" $n) "" }}{{ end }}');
    await waitForOutput('busy', 'a');
    await run('small', '{{ keyOrDefault "open/many/599" "none" }}');
    await waitForOutput('small', 'none');
    await eventually(async () => expect(await consul.request('GET', 'catalog/service/small')).toHaveLength(1));
    await set('open/many/599', 'b');
    await Promise.all([waitForOutput('small', 'b'), waitForOutput('busy', 'ab')]);
    await consul.request('DELETE', 'kv/open/many/599');
    await waitForOutput('busy', 'a');
    expect(agent.program.output).not.toContain('http_max_conns_per_client');
  });

  test('results that ACLs have filtered get a task event, and complete ones do not', async () => {
    for (const key of ['closed/a', 'open/all/a', 'open/some/a', 'open/some/hidden']) await set(key, 'x');
    await consul.request('PUT', 'catalog/register', { Node: 'a', Address: consul.host, Service: { Service: 'db' } });
    await run('filtered', '{{ len (ls "closed") }} {{ len (ls "open/some") }} {{ len (service "db") }}');
    await run('complete', '{{ len (ls "open/all") }} {{ len (ls "open/none") }}');
    await run('refused', '{{ key "closed/a" }}');
    await Promise.all([waitForOutput('filtered', '0 1 0'), waitForOutput('complete', '1 0')]);
    await eventually(async () => {
      const events = await readEvents('filtered');
      expect(events).toMatch(/kv.list\(closed\): the template lacks key:read on "closed\/".*use_client_consul_token/);
      expect(events).toContain("kv.list(open/some): the node's token sees more entries");
      expect(events).toContain('health.service(db|passing): the template lacks node:read on all nodes');
      expect(await readEvents('refused')).toMatch(/Permission denied.*use_client_consul_token/);
      expect(await readEvents('complete')).toContain('Task started');
    });
    expect(await readEvents('complete')).not.toContain('ACL');
    await agent.program.waitFor('templates read Consul without consul.token');
  });
});
