import { describe, expect, test } from '@jest/globals';
import { consulSettings } from '../schema/consul-settings.js';
import { load, loadText, type LoadSetting } from '../testing/load.js';

test('zero turns off backups, compaction and the limit on counts', () => {
  const { server } = loadText(`server {
    job_max_count = 0
    state {
      backups { interval = "0s" }
      etcd { compact_after = "0s" }
    }
  }`).config;
  expect([server.state.backups.intervalMs, server.state.etcd.compactAfterMs, server.jobMaxCount]).toEqual([0, 0, 0]);
});

describe('defaults', () => {
  test.each([
    ['name', ''],
    ['region', 'global'],
    ['datacenter', 'dc1'],
    ['logLevel', 'INFO'],
    ['logRotateDurationMs', 86_400_000],
    ['syslogFacility', 'LOCAL0'],
    ['leaveOnInterrupt', false],
    ['enableDebug', false],
    ['ports', { http: 4646, rpc: 4647, serf: 4648 }],
    ['server.heartbeatGraceMs', 10_000],
    ['server.raftProtocol', 3],
    ['server.enableEventBroker', true],
    ['server.jobMaxSourceSizeBytes', 1_048_576],
    ['server.search', { fuzzyEnabled: true, limitQuery: 20, limitResults: 100, minTermLength: 2 }],
    ['server.planRejectionTracker', { enabled: false, nodeThreshold: 100, nodeWindowMs: 300_000 }],
    ['client.nodePool', 'default'],
    ['client.maxKillTimeoutMs', 30_000],
    ['client.minDynamicPort', 20_000],
    ['client.noHostUuid', true],
    ['acl', expect.objectContaining({ enabled: undefined, tokenTtlMs: 30_000, tokenMaxExpirationTtlMs: 86_400_000 })],
    ['tls.tlsMinVersion', 'tls12'],
    ['dns.shareShortNames', false],
    ['limits.httpsHandshakeTimeoutMs', 5_000],
    ['limits.httpMaxConnsPerClient', 100],
    ['telemetry.collectionIntervalMs', 1_000],
    ['telemetry.filterDefault', true],
    ['autopilot.minQuorum', 0],
    ['rpc.streamOpenTimeoutMs', 75_000],
    ['ui.enabled', true],
  ])('%s', (path, expected) => {
    const { config } = load({ args: ['-server', '-data-dir=/d'] });
    const value = path.split('.').reduce<unknown>((at, key) => (at as Record<string, unknown>)[key], config);
    expect(value).toEqual(expected);
  });

  test('-dev enables both roles on loopback and all debugging aids', () => {
    const { config, warnings } = load({ args: ['-dev'] });
    expect(config).toMatchObject({
      devMode: true,
      bindAddr: '127.0.0.1',
      logLevel: 'DEBUG',
      enableDebug: true,
      leaveOnInterrupt: false,
      addresses: { http: '127.0.0.1', rpc: '127.0.0.1', serf: '127.0.0.1' },
      advertise: { http: '127.0.0.1:4646', rpc: '127.0.0.1:4647', serf: '127.0.0.1:4648' },
      server: { enabled: true, bootstrapExpect: 1 },
      client: { enabled: true, networkInterface: 'lo', gcDiskUsageThreshold: 99 },
      telemetry: { prometheusMetrics: true, publishNodeMetrics: true },
    });
    expect(warnings).toEqual([]);
  });
});

describe('sources', () => {
  test('files override defaults and earlier files; flags override everything', () => {
    const files = { '/a.hcl': 'region = "a"\ndatacenter = "a"\nname = "a"', '/b.hcl': 'datacenter = "b"\nname = "b"' };
    const { config } = load({ args: ['-dev', '-config=/a.hcl', '-config=/b.hcl', '-node=c'], files });
    expect([config.region, config.datacenter, config.name]).toEqual(['a', 'b', 'c']);
    expect(config.files).toEqual(['/a.hcl', '/b.hcl']);
  });

  test('reads the hcl and json files directly inside a directory in byte order, except editors’ temporary files', () => {
    const files = {
      '/etc/b.hcl': 'name = "b"',
      '/etc/a.json': '{"name": "a", "region": "r"}',
      '/etc/Z.hcl': 'name = "Z"\ndatacenter = "z"',
      '/etc/c.hcl~': 'nonsense',
      '/etc/.#b.hcl': 'nonsense',
      '/etc/#b.hcl#': 'nonsense',
      '/etc/notes.txt': 'nonsense',
      '/etc/sub/d.hcl': 'nonsense = {',
    };
    const { config, warnings } = load({ args: ['-dev', '-config=/etc'], files });
    expect(config.files).toEqual(['/etc/Z.hcl', '/etc/a.json', '/etc/b.hcl']);
    expect([config.name, config.region, config.datacenter]).toEqual(['b', 'r', 'z']);
    expect(warnings).toEqual([]);
  });

  test('one invalid file in a directory fails the load; without it, the others apply', () => {
    const good = { '/etc/a.hcl': 'name = "a"', '/etc/c.hcl': 'region = "c"' };
    const args = ['-dev', '-config=/etc'];
    expect(() => load({ args, files: { ...good, '/etc/b.hcl': 'name = ' } })).toThrow(
      'Error loading configuration from /etc: Error loading /etc/b.hcl: At 1:8: expected a value, got: EOF',
    );
    expect(load({ args, files: good }).config).toMatchObject({ name: 'a', region: 'c' });
  });

  test('accepts any file extension; a directory without files is a warning', () => {
    expect(loadText('region = "x"', '/conf').config.region).toBe('x');
    expect(loadText('\ufeffregion = "y"').config.region).toBe('y');
    const { warnings } = load({ args: ['-dev', '-config=/empty'], files: { '/empty/readme.txt': '' } });
    expect(warnings).toEqual(['No configuration loaded from /empty']);
  });

  test('reports a missing path', () => {
    expect(() => load({ args: ['-dev', '-config=/none'] })).toThrow(
      'Error loading configuration from /none: open /none: no such file or directory',
    );
  });

  test('flags override files, and files override environment variables', () => {
    const environment = { VAULT_NAMESPACE: 'variable' };
    const files = { '/x.hcl': 'vault { namespace = "file" }' };
    const namespaceOf = (setting: Parameters<typeof load>[0]) =>
      load({ ...setting, environment }).config.vault.map(({ name, namespace }) => [name, namespace]);
    expect(namespaceOf({ args: ['-dev'] })).toEqual([['default', 'variable']]);
    expect(namespaceOf({ args: ['-dev'], files })).toEqual([['default', 'file']]);
    expect(namespaceOf({ args: ['-dev', '-vault-namespace=flag'], files })).toEqual([['default', 'flag']]);
  });

  test('NOMAD_CLIENT_INTRO_TOKEN overrides its flag; the STEPPE_ alias takes precedence', () => {
    const tokenOf = (environment: Record<string, string>) =>
      load({ args: ['-dev', '-client-intro-token=flag'], environment }).config.client.introToken.reveal();
    expect(tokenOf({})).toBe('flag');
    expect(tokenOf({ NOMAD_CLIENT_INTRO_TOKEN: 'nomad' })).toBe('nomad');
    expect(tokenOf({ NOMAD_CLIENT_INTRO_TOKEN: 'nomad', STEPPE_CLIENT_INTRO_TOKEN: 'steppe' })).toBe('steppe');
  });

  test('ignores the environment variables of the command line', () => {
    const environment = { NOMAD_ADDR: 'http://x', NOMAD_REGION: 'x', NOMAD_TOKEN: 'canary', STEPPE_REGION: 'x' };
    const { config } = load({ args: ['-dev'], environment });
    expect(config.region).toBe('global');
  });
});

describe('merging two files', () => {
  const merged = (first: string, second: string) =>
    load({ args: ['-dev'], files: { '/1.hcl': first, '/2.hcl': second } }).config;

  test('a scalar replaces the earlier value unless it is empty or zero', () => {
    expect(merged('region = "a"', 'region = ""').region).toBe('a');
    expect(merged('region = "a"', 'region = "b"').region).toBe('b');
    expect(merged('log_rotate_bytes = 5', 'log_rotate_bytes = 0').logRotateBytes).toBe(5);
    expect(merged('acl { token_ttl = "1m" }', 'acl { token_ttl = "0s" }').acl.tokenTtlMs).toBe(60_000);
    expect(
      merged('server { job_max_source_size = "2M" }', 'server { job_max_source_size = "0" }').server,
    ).toMatchObject({ jobMaxSourceSizeBytes: 2_097_152 });
  });

  test('plain booleans can only be switched on; nullable ones can be set either way', () => {
    expect(merged('log_json = true', 'log_json = false').logJson).toBe(true);
    expect(merged('log_json = false', 'log_json = true').logJson).toBe(true);
    expect(merged('disable_update_check = true', 'disable_update_check = false').disableUpdateCheck).toBe(false);
    expect(merged('', 'server { enable_event_broker = false }').server.enableEventBroker).toBe(false);
  });

  test('limits can be set to zero', () => {
    const off = 'limits { http_max_conns_per_client = 0 rpc_handshake_timeout = "0s" }';
    expect(merged('limits { http_max_conns_per_client = 7 }', off).limits).toMatchObject({
      httpMaxConnsPerClient: 0,
      rpcHandshakeTimeoutMs: 0,
    });
  });

  test('maps merge by key', () => {
    const first = 'client { meta { a = "1" b = "1" } options = { x = "1" } }\nhttp_api_response_headers { A = "1" }';
    const second = 'client { meta { b = "2" c = 3 } }\nhttp_api_response_headers { B = "2" }';
    const { client, httpApiResponseHeaders } = merged(first, second);
    expect(client.meta).toEqual({ a: '1', b: '2', c: '3' });
    expect(client.options).toMatchObject({ x: '1' });
    expect(httpApiResponseHeaders).toEqual({ A: '1', B: '2' });
  });

  test('lists append or replace, depending on the setting', () => {
    const first = 'client { servers = ["a"] }\nserver { enabled_schedulers = ["batch"] retry_join = ["a"] }';
    const second = 'client { servers = ["b"] }\nserver { enabled_schedulers = ["system"] retry_join = ["b"] }';
    const { client, server } = merged(first, second);
    expect(client.servers).toEqual(['a', 'b']);
    expect(server.enabledSchedulers).toEqual(['batch', 'system']);
    expect(server.retryJoin).toEqual(['a', 'b']);
    const join = (name: string): string => `server { server_join { retry_join = ["${name}"] } }`;
    expect(merged(join('a'), join('b')).server.serverJoin.retryJoin).toEqual(['b']);
    const filter = (name: string): string => `telemetry { prefix_filter = ["${name}"] }`;
    expect(merged(filter('+a'), filter('-b')).telemetry.prefixFilter).toEqual(['-b']);
  });

  test('named blocks merge by name', () => {
    const volume = (name: string, path: string): string => `client { host_volume "${name}" { path = "${path}" } }`;
    expect(merged(`${volume('a', '/1')} ${volume('b', '/1')}`, volume('a', '/2')).client.hostVolume).toMatchObject([
      { name: 'a', path: '/2' },
      { name: 'b', path: '/1' },
    ]);
    const both = merged('consul { address = "x" }\nconsul { name = "other" }', 'consul { token = "t" }').consul;
    expect(both.map(({ name, address, token }) => [name, address, token.reveal()])).toEqual([
      ['default', 'x', 't'],
      ['other', '', ''],
    ]);
  });

  test('a later search block replaces the whole earlier one', () => {
    const { search } = merged(
      'server { search { limit_query = 5 } }',
      'server { search { fuzzy_enabled = false } }',
    ).server;
    expect(search).toEqual({ fuzzyEnabled: false, limitQuery: 0, limitResults: 0, minTermLength: 0 });
  });

  test('a ui block turns the UI off unless it enables it', () => {
    expect(merged('', 'ui { show_cli_hints = true }').ui.enabled).toBe(false);
    expect(merged('', 'ui { enabled = true }').ui.enabled).toBe(true);
    expect(merged('ui { enabled = true }', 'ui { label { text = "x" } }').ui).toMatchObject({
      enabled: false,
      label: { text: 'x' },
    });
  });
});

describe('existing configuration files', () => {
  const SERVER = 'data_dir = "/d"\nserver { enabled = true }\n';

  test.each([
    'vault { allow_unauthenticated = true create_from_role = "a" task_token_ttl = "72h" }',
    'keyring "awskms" { active = true region = "us-east-1" kms_key_id = "x" }',
    'client { stats { data_points = 5 } }',
    'log_level = "ERR"',
    'log_level = "warning"',
    'tls { tls_cipher_suites = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256" }',
    'telemetry { prefix_filter = ["+nomad.http", "-nomad"] }',
  ])('accepts %s', (text) => {
    expect(() => load({ files: { '/x.hcl': `${SERVER}${text}` } })).not.toThrow();
  });

  test.each([
    ['a block', { files: { '/x.hcl': `${SERVER}consul {}` } }, '127.0.0.1:8500'],
    ['a block with a token', { files: { '/x.hcl': `${SERVER}consul { token = "t" }` } }, '127.0.0.1:8500'],
    ['a flag', { args: ['-dev', '-consul-address=c:1'] }, 'c:1'],
    ['a variable', { args: ['-dev'], environment: { CONSUL_HTTP_ADDR: 'https://c' } }, 'https://c'],
    ['a block that is off', { files: { '/x.hcl': `${SERVER}consul { enabled = false }` } }, undefined],
    ['only a token', { args: ['-dev', '-consul-token=t'] }, undefined],
    ['nothing', { args: ['-dev'] }, undefined],
  ])('%s tells where Consul is', (_, setting: LoadSetting, address) => {
    expect(consulSettings(load(setting).config)?.address).toBe(address);
  });

  test('flags for Consul get a warning if it has no address', () => {
    const warningsOf = (...args: string[]) => load({ args: ['-dev', '-consul-auto-advertise', ...args] }).warnings;
    expect(warningsOf()).toEqual([expect.stringContaining('The -consul flags have no effect')]);
    expect(warningsOf('-consul-address=c:1')).toEqual([]);
  });

  test('one warning lists the settings that have no effect', () => {
    const text = `${SERVER}client {
      host_volume "data" { path = "/srv" }
      cni_path = "/opt/cni"
      no_host_uuid = false
      gc_parallel_destroys = 2
    }
    telemetry { circonus_api_app = "steppe" }
    consul { address = "127.0.0.1:8501" share_ssl = true }
    vault { token = "t" }`;
    expect(load({ files: { '/x.hcl': text } }).warnings).toContain(
      'WARNING: These settings have no effect in Steppe: client.gc_parallel_destroys, client.no_host_uuid, telemetry.circonus_api_app, consul.share_ssl, vault.token',
    );
  });

  test.each([
    ['tls { tls_cipher_suites = "TLS_LUCK" }', 'tls.tls_cipher_suites: unknown cipher suite "TLS_LUCK"'],
    ['consul { address = "ftp://c" }', 'consul.address must be an address, or a URL with http, https or unix'],
    ['tls { tls_min_version = "tls10" }', 'tls.tls_min_version must be one of tls12, tls13'],
    ['telemetry { prefix_filter = ["nomad"] }', 'telemetry.prefix_filter: "nomad" must begin with "+" or "-"'],
  ])('rejects %s', (text, message) => {
    expect(() => load({ files: { '/x.hcl': `${SERVER}${text}` } })).toThrow(message);
  });
});
