import { describe, expect, test } from '@jest/globals';
import { isSteppeError } from '@steppe/values';
import { parseHcl1 } from '@steppe/hcl';
import { AGENT_SCHEMA } from './agent-schema.js';
import { decodeDocument } from './decode.js';

const decode = (text: string) => decodeDocument(parseHcl1(text), AGENT_SCHEMA, '/x.hcl');

function failure(text: string): unknown {
  try {
    decode(text);
  } catch (error) {
    if (isSteppeError(error, 'CONFIG_KEY_UNKNOWN') || isSteppeError(error, 'CONFIG_VALUE_INVALID')) {
      return { ...error.detail, message: error.message };
    }
    throw error;
  }
  return 'no error';
}

describe('rejects unknown keys', () => {
  test.each([
    ['nope = 1', 1, 'nope', 'unexpected keys nope (line 1)'],
    ['a = 1\nregion = "x"\nb = 2\na = 3', 1, 'a', 'unexpected keys a, b (line 1)'],
    ['server {\n  enabld = true\n}', 2, 'server.enabld', 'server unexpected keys enabld (line 2)'],
    [
      'server {\n  server_join {\n    retry = 1\n  }\n}',
      3,
      'server.server_join.retry',
      'server_join server unexpected keys retry (line 3)',
    ],
    ['{\n "ports": {"htp": 1}\n}', 2, 'ports.htp', 'ports unexpected keys htp (line 2)'],
    [
      'plugin "docker" {\n  config {\n    gc { image = true\n imag = 1 }\n  }\n}',
      4,
      'plugin.docker.config.gc.imag',
      'gc config docker plugin unexpected keys imag (line 4)',
    ],
    [
      '{"plugin": [{"raw_exec": [{"config": [{\n"enable": true}]}]}]}',
      2,
      'plugin.raw_exec.config.enable',
      'config raw_exec plugin unexpected keys enable (line 2)',
    ],
    ['toString = 1', 1, 'toString', 'unexpected keys toString (line 1)'],
  ])('%j', (text, line, key, message) => {
    expect(failure(text)).toEqual({ code: 'CONFIG_KEY_UNKNOWN', file: '/x.hcl', line, key, message });
  });
});

describe('rejects values of the wrong type or out of range', () => {
  test.each([
    ['region = true', 'region', 'region must be a string, got true (line 1)'],
    ['region = ["x"]', 'region', 'region must be a string, got a list (line 1)'],
    ['log_json = "maybe"', 'log_json', 'log_json must be true or false, got "maybe" (line 1)'],
    ['ports {\n  http = "many"\n}', 'ports.http', 'ports.http must be an integer, got "many" (line 2)'],
    ['ports { http = 4646.5 }', 'ports.http', 'ports.http must be an integer, got 4646.5 (line 1)'],
    ['ports { http = 70000 }', 'ports.http', 'ports.http must be between 1 and 65535, got 70000 (line 1)'],
    ['server { raft_protocol = 2 }', 'server.raft_protocol', 'server.raft_protocol must be 3, got 2 (line 1)'],
    ['server = "yes"', 'server', 'server must be a block, got "yes" (line 1)'],
    ['client { servers = "a" }', 'client.servers', 'client.servers must be a list of strings, got "a" (line 1)'],
    ['client { meta { a = [1] } }', 'client.meta.a', 'client.meta.a must be a string, got a list (line 1)'],
    [
      'server { heartbeat_grace = "10 s" }',
      'server.heartbeat_grace',
      "heartbeat_grace can't parse time duration 10 s (line 1)",
    ],
    ...[
      ['docker', 'allow_privileged = 1', 'allow_privileged must be true or false, got 1'],
      ['docker', 'extra_labels = "a"', 'extra_labels must be a list of strings, got "a"'],
      ['docker', 'endpoint = "/x"', 'endpoint must start with unix://, tcp:// or http://, got "/x"'],
      ['docker', 'pull_activity_timeout = "5s"', 'pull_activity_timeout must be at least 60000ms, got 5s'],
      ['podman', 'volumes = true', 'volumes must be a block, got true'],
      ['exec', 'default_pid_mode = "own"', 'default_pid_mode must be private or host, got "own"'],
      [
        'raw_exec',
        'denied_host_uids = "root"',
        'denied_host_uids must be a list of ids and ranges such as "0,1000-2000", got "root"',
      ],
    ].map(([driver, setting, message]) => [
      `plugin "${driver}" { config { ${setting} } }`,
      `plugin.${driver}.config.${setting?.split(' ')[0]}`,
      `plugin.${driver}.config.${message} (line 1)`,
    ]),
    [
      'log_level = "loud"',
      'log_level',
      'Invalid log level: LOUD. Valid log levels are: [TRACE DEBUG INFO WARN ERROR OFF] (line 1)',
    ],
    [
      'tls { tls_min_version = "ssl3" }',
      'tls.tls_min_version',
      'tls.tls_min_version must be one of tls12, tls13, got "ssl3" (line 1)',
    ],
    ['server { encrypt = true }', 'server.encrypt', 'server.encrypt must be a string (line 1)'],
  ])('%j', (text, key, message) => {
    expect(failure(text)).toMatchObject({ code: 'CONFIG_VALUE_INVALID', file: '/x.hcl', key, message });
  });

  test('an error never contains the value of a secret', () => {
    expect(failure('consul { token = ["canary"] }')).toMatchObject({
      message: 'consul.token must be a string (line 1)',
    });
  });
});

describe('accepts different forms of a value', () => {
  test.each([
    ['durations', 'acl { token_ttl = "1h30m" }', { acl: { tokenTtlMs: 5_400_000 } }],
    ['fractions of a duration', 'acl { token_ttl = "1.5ms" }', { acl: { tokenTtlMs: 1.5 } }],
    ['sizes', 'server { job_max_source_size = "2M" }', { server: { jobMaxSourceSizeBytes: 2_097_152 } }],
    ['a number as a string', 'name = 7', { name: '7' }],
    ['a string as a number', 'ports { http = "80" }', { ports: { http: 80 } }],
    ['a string as a boolean', 'log_json = "1"', { logJson: true }],
    ['a log level in any case', 'log_level = "Warn"', { logLevel: 'Warn' }],
    ['null as an omitted key', '{"region": null, "name": "x"}', { name: 'x' }],
    [
      'a repeated block',
      'acl { enabled = true }\nacl { token_ttl = "1s" }',
      { acl: { enabled: true, tokenTtlMs: 1_000 } },
    ],
    ['a block as a list with one element, as in JSON', '{"acl": [{"enabled": true}]}', { acl: { enabled: true } }],
    [
      'a label or a name',
      'vault "a" { address = "x" }\nvault { name = "b" }\nvault { }',
      { vault: [{ name: 'a' }, { name: 'b' }, { name: 'default' }] },
    ],
    [
      'named blocks in JSON',
      '{"plugin": {"docker": {"args": ["x"]}}}',
      { plugin: [{ name: 'docker', settings: { args: ['x'] } }] },
    ],
    [
      'free-form settings',
      'client { drain_on_shutdown { deadline = "1h" force = true } }',
      { client: { drainOnShutdown: { deadline: '1h', force: true } } },
    ],
  ])('%s', (_, text, expected) => {
    expect(decode(text)).toMatchObject(expected);
  });
});
