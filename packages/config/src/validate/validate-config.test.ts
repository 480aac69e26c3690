import { describe, expect, test } from '@jest/globals';
import { load } from '../testing/load.js';

const start = (text: string) => load({ files: { '/x.hcl': text } });
const server = (text: string) => start(`data_dir = "/d"\nserver { enabled = true }\n${text}`);
const client = (text: string) => start(`data_dir = "/d"\nclient { enabled = true }\n${text}`);

describe('rejects', () => {
  test.each([
    ['no role', () => start(''), 'Must specify either server, client or dev mode for the agent.'],
    [
      'a stall threshold as short as ordinary work',
      () => server('profiling { stall_threshold = "19ms" }'),
      'profiling.stall_threshold must be 0 or at least 20ms',
    ],
    [
      'a profile history too long to keep in memory',
      () => server('profiling { history = "61m" }'),
      'profiling.history must be at most 1h: it is kept in memory',
    ],
    [
      'an audit log without a path',
      () => server('audit_log { enabled = true }'),
      'audit_log.path is required when audit_log.enabled is true',
    ],
    [
      'malformed paths for downloads',
      () => client('client { artifact { filesystem_isolation_extra_paths = ["/srv"] } }'),
      'filesystem_isolation_extra_paths must have paths such as "d:rw:/srv/cache", got "/srv"',
    ],
    [
      'malformed hosts for downloads',
      () => client('client { artifact { credential_hosts = ["a.test/bucket"] } }'),
      'credential_hosts must have hosts such as "example.com", "*.example.com" or "http://example.com:9000", got "a.test/bucket"',
    ],
    [
      'malformed lists of cores',
      () => client('client { reservable_cores = "0-" }'),
      'reservable_cores must be a list of processor cores such as "0-3,7", got "0-"',
    ],
    [
      'malformed lists of reserved cores',
      () => client('client { reserved { cores = "one" } }'),
      'reserved.cores must be a list of processor cores such as "0-3,7", got "one"',
    ],
    ['region', () => server(String.raw`region = "a\x00b"`), 'Region contains invalid characters'],
    ['datacenter', () => server('datacenter = "dc*"'), "Datacenter contains invalid characters (null or '*')"],
    [
      'relative data_dir',
      () => start('data_dir = "d"\nserver { enabled = true }'),
      'data-dir must be given as an absolute path: got d',
    ],
    [
      'relative plugin_dir',
      () => server('plugin_dir = "./p"'),
      'plugin-dir must be given as an absolute path: got ./p',
    ],
    [
      'a server without data_dir',
      () => start('server { enabled = true }'),
      'Must specify "data_dir" config option or "data-dir" CLI flag',
    ],
    [
      'a client without any directory',
      () => start('client { enabled = true }'),
      'Must specify the state, alloc-dir, alloc-mounts-dir and plugin-dir if data-dir is omitted.',
    ],
    [
      'bootstrap without server',
      () => load({ args: ['-client', '-data-dir=/d', '-bootstrap-expect=1'] }),
      'Bootstrap requires server mode to be enabled',
    ],
    [
      'an encryption key that is not base64',
      () => server('server { encrypt = "canary!" }'),
      'Invalid encryption key: it is not valid base64',
    ],
    [
      'an encryption key of the wrong size',
      () => server('server { encrypt = "AAAA" }'),
      'Invalid encryption key: key size must be 16, 24 or 32 bytes, got 3',
    ],
    [
      'both join settings',
      () => server('server {\n retry_join = ["a"]\n server_join { retry_join = ["b"] }\n}'),
      'server_join and retry_join cannot both be defined; prefer setting the server_join block',
    ],
    ['meta', () => client('client { meta { "a b" = "x" } }'), 'Invalid Client.Meta key: a b'],
    [
      'the node pool all',
      () => client('client { node_pool = "all" }'),
      'Invalid node pool: node is not allowed to register in node pool "all"',
    ],
    [
      'an invalid node pool name',
      () => client('client { node_pool = "a b" }'),
      'Invalid node pool: invalid name "a b"',
    ],
    [
      'an invalid port range',
      () => client('client { min_dynamic_port = 9000 max_dynamic_port = 8000 }'),
      'Invalid dynamic port range: min_dynamic_port=9000 and max_dynamic_port=8000',
    ],
    [
      'an invalid range of a host network',
      () => client('client { host_network "lan" { cidr = "10.0.0.0/8, 10.0.0.0/33" } }'),
      'host_network "lan": invalid cidr "10.0.0.0/33"',
    ],
    [
      'a bridge name that is too long for an interface',
      () => client('client { bridge_network_name = "fourteen-chars" }'),
      'bridge_network_name must have at most 13 letters, digits, "-" or "_", got "fourteen-chars"',
    ],
    [
      'a bridge subnet without room for groups',
      () => client('client { bridge_network_subnet = "10.0.0.0/29" }'),
      'bridge_network_subnet must be an IPv4 range with at most 28 bits, got "10.0.0.0/29"',
    ],
    [
      'an empty limit',
      () => server('limits { https_handshake_timeout = "" }'),
      'error parsing https_handshake_timeout: ',
    ],
    [
      'a negative duration',
      () => server('limits { https_handshake_timeout = "-1s" }'),
      'https_handshake_timeout must be >= 0',
    ],
    [
      'a negative count',
      () => server('limits { http_max_conns_per_client = -1 }'),
      'http_max_conns_per_client must be >= 0',
    ],
    [
      'too few RPC connections',
      () => server('limits { rpc_max_conns_per_client = 25 }'),
      'rpc_max_conns_per_client must be > 25; found: 25',
    ],
    ['schedulers', () => server('server { num_schedulers = 5 }'), 'number of schedulers should be between 0 and 4'],
    [
      'an unknown scheduler algorithm',
      () => server('server { default_scheduler_config { scheduler_algorithm = "best" } }'),
      'server.default_scheduler_config.scheduler_algorithm must be one of binpack, spread, got "best"',
    ],
    [
      'TLS without a certificate',
      () => server('tls { http = true }'),
      'tls.cert_file and tls.key_file are required when tls.http is on',
    ],
  ])('%s', (_, load_, message) => {
    expect(load_).toThrow(message);
  });

  test('a client may omit data_dir if it has every other directory', () => {
    const { config } = start(
      'client { enabled = true state_dir = "/s" alloc_dir = "/a" alloc_mounts_dir = "/m" }\nplugin_dir = "/p"',
    );
    expect(config.client.stateDir).toBe('/s');
  });
});

describe('warnings', () => {
  const INSECURE = 'WARNING: mTLS is not configured - Nomad is not secure without mTLS!';

  test.each([
    ['', [INSECURE]],
    ['server { bootstrap_expect = 1 }', [INSECURE, 'WARNING: Bootstrap mode enabled! Potentially unsafe operation.']],
    [
      'server { bootstrap_expect = 2 }',
      [INSECURE, 'WARNING: Number of bootstrap servers should ideally be set to an odd number.'],
    ],
    ['server { bootstrap_expect = 3 }', [INSECURE]],
    ['tls { http = true rpc = true cert_file = "/c" key_file = "/k" }', []],
  ])('%j', (text, warnings) => {
    expect(server(text).warnings).toEqual(warnings);
  });

  test.each([
    ['', false],
    ['server_join { retry_join = ["10.0.0.1"] }', true],
    ['server_join { start_join = ["10.0.0.1"] }', true],
  ])('bootstrap mode on a server that issues certificates, with %j', (joining, isWarned) => {
    const { warnings } = server(`server { bootstrap_expect = 1 ${joining} }
      tls {
        http = true rpc = true verify_server_hostname = true
        ca_file = "/a" ca_key_file = "/b" cert_file = "/c" key_file = "/k"
      }`);
    expect(warnings.join().includes('Bootstrap mode')).toBe(isWarned);
  });
});
