import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { eventually, hasVault, ownLoopbackHost, skipUnless, trustWorkloads, VaultServer } from '@steppe/testing';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { getJson, request } from '../kit/requests.js';
import { SecretsProxy } from './secrets-proxy.js';

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: Readonly<
    Record<
      string,
      {
        readonly State: string;
        readonly Restarts: number;
        readonly Events: readonly { readonly DisplayMessage: string }[];
      }
    >
  > | null;
}

const PASSWORD = 'correct-horse-battery';
const POLICY = `path "+/*" { capabilities = ["create", "read", "update", "list"] }
path "secret/data/denied" { capabilities = ["deny"] }`;

const cluster = new Cluster();
const hosts = { server: ownLoopbackHost(), worker: ownLoopbackHost() };
const url = `http://${hosts.server}:4646`;
const proxy = new SecretsProxy();
const launched: BuiltAgent[] = [];
let vault: VaultServer;
let proxyAddress = '';
let server: BuiltAgent;
let worker: BuiltAgent;

async function startServer(): Promise<void> {
  const config = 'vault { enabled = true default_identity { aud = ["vault.io"] ttl = "1h" } }';
  const settings = { name: 'server', host: hosts.server, seeds: [], region: 'one', server: 'bootstrap_expect = 1' };
  server = await cluster.addServer({ ...settings, config }).start();
  launched.push(server);
}

async function startWorker({ enabled = true } = {}): Promise<void> {
  const settings = `log_level = "TRACE"
    client {
      cpu_total_compute = 4000
      options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" }
      template {
        wait { min = "10ms" max = "100ms" }
        vault_retry { attempts = 3 backoff = "50ms" max_backoff = "500ms" }
        vault_default_lease_duration = "2s"
      }
    }
    plugin "raw_exec" { config { enabled = true } }
    vault { enabled = ${enabled} address = "${proxyAddress}" }`;
  worker = await cluster
    .addWorker({ name: 'worker', host: hosts.worker, servers: [hosts.server], config: settings })
    .start();
  launched.push(worker);
}

const write = (path: string, body: object): Promise<unknown> => vault.request('PUT', path, body);

async function mountEngines(): Promise<void> {
  await write('sys/mounts/kv', { type: 'kv' });
  await write('sys/mounts/pki', { type: 'pki' });
  await write('pki/root/generate/internal', { common_name: 'ca', key_type: 'ec', ttl: '100h' });
  await write('pki/roles/web', { allowed_domains: 'test', allow_subdomains: true, key_type: 'ec', ttl: '10h' });
  for (const [mount, lease] of Object.entries({ long: { ttl: '1h' }, short: { ttl: '3s', max_ttl: '6s' } })) {
    await write(`sys/mounts/${mount}`, { type: 'rabbitmq' });
    const connection = { connection_uri: proxyAddress, username: 'u', password: 'p', verify_connection: false };
    await write(`${mount}/config/connection`, connection);
    await write(`${mount}/config/lease`, lease);
    for (const role of ['template', 'block', 'login', 'batch']) await write(`${mount}/roles/${role}`, { tags: 'none' });
  }
}

/** The template number N writes `local/N`. Each start appends the variable `VALUE` to `local/starts`. */
async function run(ID: string, templates: readonly string[], rest: object = {}, ChangeMode = 'restart'): Promise<void> {
  const task = {
    Name: 'main',
    Driver: 'raw_exec',
    Config: { command: '/bin/sh', args: ['-c', 'echo "$VALUE" >> local/starts; exec sleep 600'] },
    Resources: { CPU: 1, MemoryMB: 32 },
    LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
    Vault: {},
    Templates: templates.map((EmbeddedTmpl, n) => ({ EmbeddedTmpl, DestPath: `local/${n}`, Splay: 1, ChangeMode })),
    ...rest,
  };
  const ReschedulePolicy = { Attempts: 0, Unlimited: false };
  const group = { Name: 'g', EphemeralDisk: { SizeMB: 10 }, ReschedulePolicy, Tasks: [task] };
  const body = { Job: { ID, Update: { MaxParallel: 0 }, TaskGroups: [group] } };
  expect(await request(`${url}/v1/jobs`, { method: 'PUT', body })).toMatchObject({ status: 200 });
}

const block = (Name: string, Path: string, Config?: object): object => ({ Name, Provider: 'vault', Path, Config });

const waitForAlloc = (job: string): Promise<Alloc> =>
  eventually(async () => {
    const [alloc] = await getJson<Alloc[]>(`${url}/v1/job/${job}/allocations`);
    if (alloc === undefined) throw new Error(`${job} has no allocation`);
    return alloc;
  });
const fetchEvents = async (job: string): Promise<string> =>
  (await waitForAlloc(job)).TaskStates?.['main']?.Events.map(({ DisplayMessage }) => DisplayMessage).join('\n') ?? '';
const hasEvent = (job: string, text: string): Promise<void> =>
  eventually(async () => expect(await fetchEvents(job)).toContain(text));

const isRunning = (job: string, Restarts: number): Promise<void> =>
  eventually(async () =>
    expect((await waitForAlloc(job)).TaskStates?.['main']).toMatchObject({ State: 'running', Restarts }),
  );

/** Waits until a file of the task has a content other than an earlier one. */
async function waitForFile(job: string, name: string | number, earlier = ''): Promise<string> {
  const path = join(cluster.directory, 'worker/alloc', (await waitForAlloc(job)).ID, 'main/local', `${name}`);
  return eventually(async () => {
    const text = readFileSync(path, 'utf8');
    expect(['', earlier]).not.toContain(text);
    return text;
  });
}

async function restart(job: string): Promise<void> {
  const { ID } = await waitForAlloc(job);
  await eventually(async () => {
    const { status } = await request(`${url}/v1/client/allocation/${ID}/restart`, { method: 'PUT', body: {} });
    expect(status).toBe(200);
  });
}

const stop = (job: string): Promise<unknown> => request(`${url}/v1/job/${job}`, { method: 'DELETE' });
const renewalOf = (path: string): string => `/v1/sys/leases/renew {"increment":0,"lease_id":"${path}`;

skipUnless(
  describe,
  hasVault,
  'Vault is not installed',
)('Vault secrets of tasks', () => {
  beforeAll(async () => {
    [vault] = await Promise.all([VaultServer.start(), startServer()]);
    proxyAddress = await proxy.listen(vault.address);
    const trusted = trustWorkloads(vault, `${url}/.well-known/jwks.json`, { policy: POLICY });
    await Promise.all([startWorker(), trusted, mountEngines()]);
    await write('secret/data/app', { data: { password: 'first' } });
    const data = { password: PASSWORD, 'api-key': 'k', lines: 'a\nb', port: 5432, nested: { a: 1, b: [true] } };
    await write('secret/data/app', { data });
    await write('secret/data/folder/inner', { data: {} });
    await write('kv/app', { password: 'one', data: { x: 1 }, metadata: {} });
  });

  afterAll(async () => {
    await cluster.stop();
    await vault.stop();
  });

  describe('with a healthy Vault', () => {
    const withPassword = (action: string): string => `{{ with secret "secret/app" }}{{ ${action} }}{{ end }}`;
    const failing = { Secrets: [block('s', 'secret/data/app')], RestartPolicy: { Attempts: 0, Mode: 'fail' } };
    const envFile = { EmbeddedTmpl: `A=${withPassword('.Data.data.password')}`, DestPath: 'local/env', Envvars: true };
    test.concurrent.each<[string, object, string]>([
      ['block', { Config: { command: '/no/${secret.s.password}' } }, 'failed to start /no/[redacted]: '],
      [
        'token',
        { Vault: { Env: true }, Config: { command: '/no/${VAULT_TOKEN}' } },
        'failed to start /no/[redacted]: ',
      ],
      [
        'once',
        { Secrets: [], Templates: [{ ...envFile, Once: true }], Config: { command: '/no/${A}' } },
        'failed to start /no/[redacted]: ',
      ],
      ['null', { Env: { A: '${secret.s.password}\0' } }, 'environment variable "A" contains a null character'],
      [
        'artifact',
        { Env: { A: '${secret.s.password}' }, Artifacts: [{ GetterSource: `${url}/v1/none/\${A}` }] },
        'failed to download artifact',
      ],
      [
        'path',
        {
          Secrets: [],
          Templates: [{ EmbeddedTmpl: withPassword('secret (print "kv/" .Data.data.password)'), DestPath: 'local/0' }],
        },
        'vault.read(kv/[redacted])',
      ],
    ])('events quote no secret: %s', async (name, task, text) => {
      const job = `redacted-${name}`;
      await run(job, [], { ...failing, ...task });
      await hasEvent(job, text);
      expect(JSON.stringify((await waitForAlloc(job)).TaskStates)).not.toMatch(new RegExp(`${PASSWORD}|hvs\\.`));
      await stop(job);
    });

    test.concurrent('templates read, list and write both versions of KV', async () => {
      await run(
        'kv',
        [
          `{{ with secret "secret/app" }}{{ .Data.data.port }} {{ .Data.metadata.version }}{{ end }}
{{ (secret "secret/data/app?version=1").Data.data.password }} {{ (secret "kv/app").Data.password }}
{{ secrets "secret/folder/" }} {{ secrets "kv" }} {{ secrets "secret/none" }}
{{ with secret "secret/written" "a=b" }}{{ .Data.destroyed }}{{ end }}`,
        ],
        {},
        'noop',
      );
      expect(await waitForFile('kv', 0)).toBe('5432 2\nfirst one\n[inner] [app] []\nfalse');
      expect(await vault.request('GET', 'secret/data/written')).toMatchObject({ data: { data: { a: 'b' } } });
      await stop('kv');
    });

    test.concurrent('a secret without a lease is read again after vault_default_lease_duration', async () => {
      await write('secret/data/changing', { data: { value: 'old' } });
      await run('changing', ['{{ (secret "secret/changing").Data.data.value }}']);
      await isRunning('changing', 0);
      await write('secret/data/changing', { data: { value: 'new' } });
      expect(await waitForFile('changing', 0, 'old')).toBe('new');
      await hasEvent('changing', 'Template with change_mode restart re-rendered');

      await vault.request('DELETE', 'secret/data/changing');
      await hasEvent('changing', 'keeping the rendered files: vault.read(secret/changing): no secret exists');
      await write('secret/data/changing', { data: { value: 'back' } });
      expect(await waitForFile('changing', 0, 'new')).toBe('back');
      await stop('changing');
    });

    test.concurrent('leases, tokens and certificates are renewed, and replaced before they end', async () => {
      const templates = [
        '{{ (secret "short/creds/template").LeaseID }}',
        '{{ (secret "auth/token/create" "ttl=3s" "explicit_max_ttl=6s").Auth.Accessor }}',
        '{{ (pkiCert "pki/issue/web" "common_name=short.test" "ttl=4s").Cert }}',
      ];
      await run('short', templates, {}, 'noop');
      await Promise.all(templates.map(async (_, n) => waitForFile('short', n, await waitForFile('short', n))));
      await eventually(async () => {
        expect(proxy.count(renewalOf('short/creds/template'))).toBeGreaterThan(1);
        expect(proxy.count('/v1/auth/token/renew-self {"increment":0}')).toBeGreaterThan(1);
      });
      await stop('short');
    });

    test.concurrent('secret blocks have any keys and values, of any engine', async () => {
      const Secrets = [block('a', 'secret/app'), block('b', 'kv/app'), block('c', 'kv/app', { engine: 'kv_v1' })];
      const keys = ['a.api-key', 'a.lines', 'a.port', 'a.nested', 'b.password', 'c.password'];
      await run('blocks', [], { Secrets, Env: { VALUE: keys.map((key) => `\${secret.${key}}`).join('|') } });
      expect(await waitForFile('blocks', 'starts')).toBe('k|a\nb|5432|map[a:1 b:[true]]|one|one\n');
    });

    test.concurrent('a lease under a batch token is replaced after a new login', async () => {
      const role = await vault.request<{ data: object }>('GET', 'auth/jwt-nomad/role/nomad-workloads');
      await write('auth/jwt-nomad/role/batch', { ...role.data, token_period: 0, token_ttl: '8s', token_type: 'batch' });
      const Vault = { Role: 'batch', ChangeMode: 'noop' };
      await run('batch', ['{{ (secret "long/creds/batch").LeaseID }}'], { Vault }, 'noop');
      await waitForFile('batch', 'starts');
      const [token, lease] = [await waitForFile('batch', '../secrets/vault_token'), await waitForFile('batch', 0)];
      await waitForFile('batch', '../secrets/vault_token', token);
      await waitForFile('batch', 0, lease);
      await stop('batch');
    });

    test.concurrent('a mount is looked up once, and again after an upgrade of KV', async () => {
      await write('sys/mounts/old', { type: 'kv' });
      await write('old/a', { ttl: '1s' });
      await run('upgrade', ['{{ (secret "old/a").Data | len }}', '{{ secrets "old" }}'], {}, 'noop');
      await isRunning('upgrade', 0);
      await eventually(async () => expect(proxy.count('GET /v1/old/a')).toBeGreaterThan(2));
      expect(proxy.count('mounts/old/a')).toBe(1);
      await write('sys/mounts/old/tune', { options: { version: '2' } });
      await eventually(() => write('old/data/b', { data: {} }));
      expect(await waitForFile('upgrade', 0, '1')).toBe('2');
      await eventually(async () => expect(await waitForFile('upgrade', 1)).toBe('[a b]'));
      await stop('upgrade');
    });

    test.concurrent('a template reads an endpoint that replies with bare values', async () => {
      await run('bare', ['{{ (secret "sys/seal-status").Data.sealed }}']);
      expect(await waitForFile('bare', 0)).toBe('false');
      await stop('bare');
    });

    test.concurrent('a new login replaces the leases of templates', async () => {
      const Vault = { Role: 'brief', ChangeMode: 'noop' };
      const role = await vault.request<{ data: object }>('GET', 'auth/jwt-nomad/role/nomad-workloads');
      await write('auth/jwt-nomad/role/brief', { ...role.data, token_period: '6s' });
      await run('login', ['{{ (secret "long/creds/login").LeaseID }}'], { Vault });
      const [lease, token] = [await waitForFile('login', 0), await waitForFile('login', '../secrets/vault_token')];
      await write('auth/token/revoke', { token });
      await waitForFile('login', 0, lease);
      await stop('login');
    });

    test.concurrent.each([
      ['watched', {}],
      ['noop', { ChangeMode: 'noop' }],
      ['once', { Once: true }],
    ])('a restart after a revocation has a new lease in the %s template', async (kind, template) => {
      const id = `revoked-${kind}`;
      const EmbeddedTmpl = 'VALUE={{ (secret "long/creds/login").LeaseID }}';
      const Wait = { Min: 600e9, Max: 600e9 };
      await run(id, [], { Templates: [{ EmbeddedTmpl, DestPath: 'local/env', Envvars: true, Wait, ...template }] });
      const first = await waitForFile(id, 'starts');
      await write('auth/token/revoke', { token: await waitForFile(id, '../secrets/vault_token') });
      await restart(id);
      // An overloaded Vault may confirm the revocation only after the restart, which then causes another.
      await eventually(async () => {
        const lease_id = (await waitForFile(id, 'starts', first)).trim().split('\n').at(-1);
        await write('sys/leases/lookup', { lease_id });
      });
      expect(await fetchEvents(id)).not.toContain('re-rendered');
      await stop(id);
    });

    test.concurrent('a denied read finds a revoked token, and the task restarts once with new secrets', async () => {
      const EmbeddedTmpl = 'VALUE={{ (secret "long/creds/login").LeaseID }}{{ (secret "secret/app").LeaseID }}';
      const Wait = { Min: 600e9, Max: 600e9 };
      await run('found', [], { Templates: [{ EmbeddedTmpl, DestPath: 'local/env', Envvars: true, Wait }] });
      const first = await waitForFile('found', 'starts');
      await write('auth/token/revoke', { token: await waitForFile('found', '../secrets/vault_token') });
      await write('sys/leases/lookup', { lease_id: (await waitForFile('found', 'starts', first)).split('\n')[1] });
      await isRunning('found', 1);
      await stop('found');
    });

    test.concurrent('the signal for a new token follows the new files', async () => {
      const EmbeddedTmpl = '{{ (secret "long/creds/login").LeaseID }}{{ (secret "secret/app").LeaseID }}';
      const script = 'trap "cat local/0 > local/seen" WINCH; echo > local/ready; while :; do sleep 0.2; done';
      await run('signal', [], {
        Config: { command: '/bin/sh', args: ['-c', script] },
        Vault: { ChangeMode: 'signal', ChangeSignal: 'SIGWINCH' },
        Templates: [{ EmbeddedTmpl, DestPath: 'local/0', ChangeMode: 'noop', Wait: { Min: 600e9, Max: 600e9 } }],
      });
      await waitForFile('signal', 'ready');
      await write('auth/token/revoke', { token: await waitForFile('signal', '../secrets/vault_token') });
      await write('sys/leases/lookup', { lease_id: await waitForFile('signal', 'seen') });
      await stop('signal');
    });

    test.concurrent.each([
      ['absent', ['{{ secret "secret/absent" }}'], {}, 'vault.read(secret/absent): no secret exists at secret/absent'],
      ['absent-block', [], { Secrets: [block('s', 'kv/none')] }, 'vault.read(kv/none): no secret exists at kv/none'],
      ['denied', ['{{ secret "secret/denied" }}'], {}, 'vault.read(secret/denied): vault.read(secret/denied): Error'],
      ['anonymous', ['{{ secret "kv/app" }}'], { Vault: null }, 'vault.read(kv/app): vault.read(kv/app): Error making'],
      ['escape', ['{{ secret "kv/../sys/x" }}'], {}, 'vault.read(kv/../sys/x): vault.read(kv/../sys/x): invalid Vault'],
      [
        'refused',
        ['{{ pkiCert "pki/issue/web" (print "common_name=" (secret "secret/app").Data.data.password) }}'],
        {},
        'vault.pki(pki/issue/web): vault.pki(pki/issue/web): Error making API request',
      ],
      ['quoting', ['{{ parseInt (secret "secret/app").Data.data.password }}'], {}, '(dynamic): '],
    ])('the starting task of the job %s fails after vault_retry', async (id, templates, rest, text) => {
      await run(id, templates, rest);
      await hasEvent(id, `Template failed: ${text}`);
      await eventually(async () => expect((await waitForAlloc(id)).ClientStatus).toBe('failed'));
      expect(await fetchEvents(id)).not.toContain(PASSWORD);
      if (id === 'absent') expect(proxy.count('GET /v1/secret/data/absent')).toBeGreaterThanOrEqual(4);
    });

    test.concurrent('a starting task waits through slow and malformed responses, with an event', async () => {
      const held: ServerResponse[] = [];
      await write('secret/data/slow', { data: { value: 'at last' } });
      proxy.faults.set('/v1/secret/data/slow', (response) => held.push(response));
      await run('slow', ['{{ (secret "secret/slow").Data.data.value }}']);
      await hasEvent('slow', 'Missing: vault.read(secret/slow)');
      await eventually(async () => expect(held).not.toEqual([]));
      proxy.faults.set('/v1/secret/data/slow', (response) => response.end(`{"data":"${PASSWORD}"}`));
      for (const response of held) response.end('<html>');
      await hasEvent('slow', 'Missing: vault.read(secret/slow) (the response of Vault has no valid "data")');
      proxy.faults.delete('/v1/secret/data/slow');
      expect(await waitForFile('slow', 0)).toBe('at last');
      await stop('slow');
    });
  });

  test("a task logs in and reads beside a template that exhausts Vault's rate limit", async () => {
    await run('busy', ['{{ range loop 200 }}{{ secrets (printf "kv/busy-%d" .) }}{{ end }}'], {}, 'noop');
    await isRunning('busy', 0);
    await write('sys/quotas/config', { rate_limit_exempt_paths: ['sys/quotas/rate-limit/all', 'sys/seal-status'] });
    await write('sys/quotas/rate-limit/all', { rate: 5 });
    try {
      await hasEvent('busy', 'rate limit');
      await run('modest', ['{{ (secret "kv/app").Data.password }}']);
      expect(await waitForFile('modest', 0)).toBe('one');
    } finally {
      await Promise.all([stop('busy'), stop('modest')]);
      await eventually(() => vault.request('DELETE', 'sys/quotas/rate-limit/all'));
    }
  });

  test('restarts of the task, of the agent and of Vault replace no secret, and renewals go on', async () => {
    // A renewal that fails stays due, so the restarted agent has to send it.
    proxy.faults.set(renewalOf('long/'), (response) => response.writeHead(500).end());
    await write('secret/data/kept', { data: { value: 'before' } });
    const templates = [
      '{{ with secret "kv/app" }}{{ (secret "secret/kept").Data.metadata.destroyed }}{{ end }}{{ secret "long/creds/template" | toJSON }}',
      '{{ (pkiCert "pki/issue/web" "common_name=kept.test" "ttl=5h").Cert }}',
      '{{ (pkiCert "pki/issue/web" "ttl=5h" "common_name=kept.test").Key }}',
    ];
    const watched = { EmbeddedTmpl: '{{ (secret "secret/kept").Data.data.value }}', DestPath: 'local/kv' };
    const Templates = [
      ...templates.map((EmbeddedTmpl, n) => ({ EmbeddedTmpl, DestPath: `local/${n}`, Splay: 1 })),
      { ...watched, ChangeMode: 'noop' },
    ];
    await run('kept', [], {
      Templates,
      Secrets: [block('s', 'long/creds/block')],
      Env: { VALUE: '${secret.s.password}' },
      RestartPolicy: { RenderTemplates: true },
    });
    const start = await waitForFile('kept', 'starts');
    const contents = (): Promise<string[]> => Promise.all(templates.map((_, n) => waitForFile('kept', n)));
    const files = await contents();
    const [, certificate = '', key = ''] = files;
    expect(new X509Certificate(certificate).checkPrivateKey(createPrivateKey(key))).toBe(true);
    await restart('kept');
    expect(await waitForFile('kept', 'starts', start)).toBe(start.repeat(2));
    await isRunning('kept', 1);

    await worker.stop('SIGKILL');
    await Promise.all([vault.kill(), server.stop('SIGTERM')]);
    const renewals = ['long/creds/template', 'long/creds/block'].map(renewalOf);
    const before = renewals.map((line) => proxy.count(line));
    await startWorker();
    for (const [n, line] of renewals.entries()) {
      await eventually(async () => expect(proxy.count(line)).toBeGreaterThan(before[n] ?? 0));
    }
    await Promise.all([startServer(), vault.restart()]);
    await hasEvent('kept', 'Template data cannot be read, keeping the rendered files');
    await vault.unseal();
    proxy.faults.clear();
    await write('secret/data/kept', { data: { value: 'after' } });
    expect(await waitForFile('kept', 'kv', 'before')).toBe('after');
    await restart('kept');
    expect(await waitForFile('kept', 'starts', start.repeat(2))).toBe(start.repeat(3));
    expect(await contents()).toEqual(files);
    expect(await fetchEvents('kept')).not.toContain('re-rendered');
    const issues = ['GET /v1/long/creds/template', 'GET /v1/long/creds/block', 'kept.test'];
    expect(issues.map((line) => proxy.count(line))).toEqual([1, 1, 1]);

    const records = join(cluster.directory, 'worker/alloc/.steppe');
    const stored = readdirSync(records, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    expect(stored.filter(({ parentPath }) => parentPath.endsWith('-leases'))).not.toEqual([]);
    const texts = stored.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
    expect(texts.filter((text) => text.includes('PRIVATE KEY') || text.includes(PASSWORD))).toEqual([]);
  });

  test('a starting task waits for as long as Vault is sealed, with an event', async () => {
    const held: ServerResponse[] = [];
    await write('secret/data/late', { data: { value: 'unsealed' } });
    // The tasks have logged in when they ask.
    proxy.faults.set('mounts/secret/late', (response) => held.push(response));
    await run('late', ['{{ (secret "secret/late").Data.data.value }}']);
    await run('late-block', [], { Secrets: [block('s', 'secret/late')], Env: { VALUE: '${secret.s.value}' } });
    await eventually(async () => expect(held.length).toBeGreaterThanOrEqual(2));
    await vault.seal();
    proxy.faults.clear();
    for (const response of held) response.destroy();
    const text = 'Missing: vault.read(secret/late) (Vault responded with status 503: Vault is sealed)';
    await Promise.all(['late', 'late-block'].map((job) => hasEvent(job, text)));
    await vault.unseal();
    expect([await waitForFile('late', 0), await waitForFile('late-block', 'starts')]).toEqual([
      'unsealed',
      'unsealed\n',
    ]);
  });

  test('a running task keeps its files when the agent restarts without Vault', async () => {
    await isRunning('late', 0);
    await worker.stop('SIGTERM');
    await startWorker({ enabled: false });
    await hasEvent('late', 'needs Vault, which this node has not configured');
    await isRunning('late', 0);
    expect(await waitForFile('late', 0)).toBe('unsealed');
  });

  test('a task restarts with a new secret before the old one expires', async () => {
    await worker.stop('SIGTERM');
    await startWorker();
    await run('renewed', [], { Secrets: [block('s', 'short/creds/block')], Env: { VALUE: '${secret.s.username}' } });
    const first = await waitForFile('renewed', 'starts');
    expect(await waitForFile('renewed', 'starts', first)).not.toBe(first + first);
    await stop('renewed');
  });

  test('no secret has reached a log', () => {
    expect(launched.filter(({ program }) => program.output.includes(PASSWORD))).toEqual([]);
  });
});
