import { expect, test } from '@jest/globals';
import { artifactSettings } from '../schema/artifact-settings.js';
import { templateSettings } from '../schema/template-settings.js';
import { load, loadText } from '../testing/load.js';

const IGNORING = 'WARNING: Ignoring a setting of /x.hcl:';

test.each([
  ['plugin "docker" {\n volumes { enabled = true } }', 'plugin.volumes is not known (line 2), in plugin "docker"'],
  ['consul { adress = "x" }', 'consul.adress is not known (line 1)'],
  ['limits { max = 1 }', 'limits.max is not known (line 1)'],
  ['client { artifact { git_timout = "1m" } }', 'client.artifact.git_timout is not known (line 1)'],
  ['client { template { wait { enabled = true } } }', 'client.template.wait.enabled is not known (line 1)'],
  ['server { default_scheduler_config { a = 1 } }', 'server.default_scheduler_config.a is not known (line 1)'],
])('%j is a warning, because Nomad starts with it', (text, warning) => {
  expect(loadText(text).warnings).toEqual([`${IGNORING} ${warning}`]);
});

test('the other keys of a block with a stray key apply', () => {
  const { client } = loadText('client { artifact { a = 1 git_timeout = "1s" } }').config;
  expect(artifactSettings(client.artifact).gitTimeoutMs).toBe(1_000);
});

test('reads the spellings that Nomad reads', () => {
  const { config, warnings } = loadText(`Client {
    Node_Class = "a"
    disable_remote_exec = "True"
    gc_disk_usage_threshold = 85.5
    template { block_query_wait = "90s" }
  }`);
  expect(config.client).toMatchObject({ nodeClass: 'a', disableRemoteExec: true, gcDiskUsageThreshold: 85.5 });
  expect(templateSettings(config.client.template).blockQueryWaitTimeMs).toBe(90_000);
  expect(warnings).toEqual([]);
});

test('nomad-driver-podman configures the driver podman, without its mistakes', () => {
  const { config, warnings } = loadText(`plugin "nomad-driver-podman" {
    config {
      socket_path = "/run/own.sock"
      socket { name = "other" }
      volumes { enabled = "maybe" }
    }
  }`);
  expect(config.plugin).toEqual([{ name: 'podman', args: [], config: { socket_path: '/run/own.sock' } }]);
  expect(warnings).toEqual([
    `${IGNORING} config podman plugin unexpected keys socket (line 4)`,
    `${IGNORING} plugin.podman.config.volumes.enabled must be true or false, got "maybe" (line 5)`,
  ]);
});

test.each([
  ['client { options { "a.b" = "c" } }', 'unless an extension reads them: client.options.a.b'],
  ['consul { name = "second" address = "c:8500" }', 'no effect in Steppe: consul.second'],
  ['consul { share_ssl = true }', 'no effect in Steppe: consul.share_ssl'],
  [
    'client { options { "user.denylist" = "a" "user.blacklist" = "b" } }',
    'user.blacklist has no effect together with user.denylist.',
  ],
  [
    'client { options { "docker.endpoint" = "unix:///a" } }\nplugin "docker" { config { pids_limit = 9 } }',
    'docker.endpoint has no effect together with plugin "docker".',
  ],
  ['server { retry_max = 3 }', 'have no effect without server.retry_join.'],
  ['server { retry_join = ["a"] server_join { retry_max = 3 } }', 'has no effect on server.retry_join.'],
])('%j warns', (text, warning) => {
  expect(loadText(text).warnings).toEqual([expect.stringContaining(warning)]);
});

test('an unknown plugin block warns', () => {
  expect(loadText('plugin "nvidia" { config { enabled = true } }').warnings).toEqual([
    expect.stringContaining('unless an extension reads them: plugin.nvidia'),
    expect.stringContaining('runs no plugin programs'),
  ]);
});

test('flags without an effect warn, and -dev alone does not', () => {
  expect(load({ args: ['-dev'] }).warnings).toEqual([]);
  expect(load({ args: ['-dev', '-plugin-dir=/p'] }).warnings).toEqual([
    expect.stringContaining('runs no plugin programs'),
    expect.stringMatching(/Steppe: plugin_dir$/),
  ]);
});
