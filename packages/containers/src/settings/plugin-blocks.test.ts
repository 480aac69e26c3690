import { expect, test } from '@jest/globals';
import { execOptions, rawExecOptions } from '@steppe/client/internal';
import { loadAgentConfig } from '@steppe/config';
import { silentLogger, SystemClock } from '@steppe/runtime';
import { dockerDriver } from '../docker-driver.js';
import { podmanDriver } from '../podman/podman-driver.js';

/** Every setting of the built-in drivers, in the forms that Nomad accepts. */
const EVERY_SETTING = `
plugin "docker" {
  config {
    endpoint = "unix:///run/docker.sock"
    tls { cert = "/c" key = "/k" ca = "/a" }
    auth { config = "/root/.docker/config.json" helper = "ecr-login" }
    allow_privileged = "true"
    volumes { enabled = true selinuxlabel = "z" }
    allow_caps = ["chown", "net_admin"]
    allow_runtimes = ["runc"]
    shared_images = []
    gc {
      image = "1"
      image_delay = ""
      container = true
      dangling_containers { enabled = true period = "3m" creation_grace = "1m" dry_run = false }
    }
    image_pull_timeout = ""
    pull_activity_timeout = ""
    infra_image = "local/pause:1"
    infra_image_pull_timeout = "30m"
    extra_labels = ["job_*"]
    logging { type = "json-file" config { max-size = "1m" max-file = 3 } }
    pids_limit = "-1"
    container_exists_attempts = 5
    oom_score_adj = -500
    disable_log_collection = false
    allowed_modes { pid = ["host"] ipc = [] userns = ["*"] uts = ["host"] }
    nvidia_runtime = "nvidia"
    windows_allow_insecure_container_admin = false
  }
}
plugin "podman" {
  config {
    socket_path = "/run/podman/podman.sock"
    client_http_timeout = "60s"
    recover_stopped = true
    volumes { enabled = true selinuxlabel = "z" }
    auth { config = "/c" helper = "h" }
    extra_labels = ["*"]
    disable_log_collection = false
    logging { driver = "journald" options { tag = "x" } }
    gc { container = false }
    dns_servers = ["10.0.0.1"]
    infra_image = "local/pause:1"
  }
}
plugin "raw_exec" {
  config {
    enabled = "1"
    denied_envvars = ["AWS_*"]
    denied_host_uids = "0, 1000-2000"
    denied_host_gids = ""
    no_cgroups = true
  }
}
plugin "exec" {
  config {
    allow_caps = ["all"]
    default_pid_mode = "host"
    default_ipc_mode = "private"
    no_pivot_root = true
    denied_host_uids = "0"
    denied_host_gids = "0"
  }
}`;

test('drivers accept every setting that the configuration may contain', () => {
  const files = {
    isFolder: () => false,
    listFiles: () => [],
    readFile: () => `client { enabled = true }${EVERY_SETTING}`,
  };
  const interfaces = () => [{ interface: 'eth0', address: '10.1.2.3', internal: false }];
  const { config } = loadAgentConfig(
    { flags: { config: ['/x.hcl'], 'data-dir': '/data' }, environment: {} },
    { files, interfaces, cpuCount: 4 },
  );
  const settingsOf = (name: string) => config.plugin.find((plugin) => plugin.name === name)?.config;
  const deps = { clock: new SystemClock(), logger: silentLogger };
  const drivers = { docker: dockerDriver, podman: podmanDriver };
  for (const [name, create] of Object.entries(drivers)) {
    create({ config: settingsOf(name), environment: {} }, deps).close();
  }
  const blockOf = (name: string) => Object.fromEntries(Object.entries(settingsOf(name) ?? {}));
  // An empty list must not become the default, which shares all.
  expect(blockOf('docker')).toHaveProperty('shared_images', []);
  expect(rawExecOptions(blockOf('raw_exec'))).toMatchObject({ enabled: true, deniedVariables: ['AWS_*'] });
  expect(execOptions(blockOf('exec'))).toMatchObject({ pidMode: 'host', deniedIds: { users: '0', groups: '0' } });
});
