import { expect, test } from '@jest/globals';
import { loadAgentConfig, diskFiles } from '@steppe/config';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { join } from 'node:path';
import { AGENT_DEFAULTS } from './agent-defaults.js';
import { appliesByDefault } from './safe-default.js';
import { TASK_DEFAULTS } from './task-defaults.js';

const ALL = [...AGENT_DEFAULTS, ...TASK_DEFAULTS];
const BASE = `bind_addr = "10.0.0.1"
server { enabled = true }
client { enabled = true }
dns { enabled = true namespaces = ["a", "b"] }
tls { rpc = true ca_file = "/ca" cert_file = "/cert" key_file = "/key" }`;
const ACLS = 'acl { enabled = true }';

function load(...texts: readonly string[]) {
  const directory = createTempDirectory();
  const files = Object.fromEntries([`data_dir = "${directory}"`, ...texts].map((text, i) => [`${i}.hcl`, text]));
  writeFiles(directory, files);
  return loadAgentConfig(
    { flags: { config: Object.keys(files).map((name) => join(directory, name)) }, environment: {} },
    { files: diskFiles, interfaces: { all: () => [] } as never, cpuCount: 1 },
  );
}
const unchosenIn = (...texts: readonly string[]) =>
  ALL.filter((each) => appliesByDefault(each, load(...texts))).map(({ setting }) => setting);

test.each(ALL)('the line for $setting loads, and is a choice', (each) => {
  const base = each.setting === 'acl.enabled' ? [BASE] : [BASE, ACLS];
  const chosen = load(...base, each.line.replace('NUMBER', '8192'));
  expect([appliesByDefault(each, load(...base)), appliesByDefault(each, chosen)]).toEqual([true, false]);
  expect(chosen.warnings).toEqual(load(...base).warnings);
});

test.each([
  ['tls { verify_server_hostname = true }', 'tls.verifyServerHostname'],
  ['client { artifact { credential_hosts = [] } }', 'client.artifact.credential_hosts'],
  ['plugin "nomad-driver-podman" { config { shared_images = [] } }', 'plugin.podman.config.shared_images'],
  ['plugin "raw_exec" { config { enabled = true } }', 'plugin.node.config.allowed_isolation'],
  ['bind_addr = "127.0.0.1"\nadvertise { http = "10.0.0.1" rpc = "10.0.0.1" serf = "10.0.0.1" }', 'acl.enabled'],
  ['tls { http = true verify_https_client = true }', 'acl.enabled'],
  [`server { encrypt = "${Buffer.alloc(32).toString('base64')}" }`, 'insecure'],
])('%s settles %s', (line, setting) => {
  expect(unchosenIn(BASE).filter((each) => !unchosenIn(BASE, line).includes(each))).toEqual([setting]);
});

test('raw_exec with denied users does not open the node driver', () => {
  const restricted = 'plugin "raw_exec" { config { enabled = true denied_host_uids = "0" } }';
  expect(unchosenIn(BASE, restricted)).toContain('plugin.node.config.allowed_isolation');
});
