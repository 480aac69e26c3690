import { Program, programOnPath } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';

const NOMAD = process.env['STEPPE_TEST_NOMAD'] ?? programOnPath('nomad');

/**
 * Without a network, Nomad cannot reach metadata services or Consul. The PID namespace ends its executors and tasks
 * with it, also if the test is killed.
 */
const ISOLATION = ['--pdeathsig=KILL', 'unshare', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
/** Hides the cgroups, because Nomad would manage those of the Steppe agents in other tests. */
const PREPARE = 'PATH=$PATH:/usr/sbin; ip link set lo up; umount -R -l /sys/fs/cgroup; exec "$@"';
const IN_NAMESPACES = [...ISOLATION, 'sh', '-ec', PREPARE, 'sh'];

/** The first process of the namespace: runs Nomad, and relays its HTTP port and its peers through Unix sockets. */
const RELAY = `
const [socket, nomad, config, ...peers] = process.argv.slice(1);
const net = require('node:net');
const relay = (target) => net.createServer({ noDelay: true }, (from) => {
  require('node:stream').pipeline(from, net.connect(target), from, () => {});
});
peers.forEach((peer, n) => relay({ path: socket + n }).listen(Number(peer.split(':')[1]), peer.split(':')[0]));
relay({ host: '127.0.0.1', port: 4646, noDelay: true }).listen(socket, run);
function run() {
  const child = require('node:child_process').spawn(nomad, ['agent', '-config', config], { stdio: ['ignore', 'pipe', 'inherit'] });
  child.on('exit', (code) => (child.killed ? run() : process.exit(code)));
  let log = '';
  child.stdout.on('data', (chunk) => {
    if (child.killed) return;
    process.stdout.write(chunk);
    log += chunk;
    // A client that registers before the first key exists waits up to 30 seconds. A restart is quicker.
    const isWaiting = /error registering.*keyring/.test(log) && !log.includes('node registration complete');
    if (isWaiting && log.includes('initialized keyring')) child.kill('SIGKILL');
  });
}`;

const configuration = (dataDir: string, hasClient: boolean): string => `
name       = "alder"
region     = "one"
data_dir   = "${dataDir}"
bind_addr  = "127.0.0.1"
advertise { http = "127.0.0.1" rpc = "127.0.0.1" serf = "127.0.0.1" }
acl { enabled = true token_min_expiration_ttl = "1ms" }
server { enabled = true bootstrap_expect = 1 min_heartbeat_ttl = "10m" }
plugin "raw_exec" { config { enabled = true } }

# Nothing outside of the agent is contacted.
disable_update_check        = true
disable_anonymous_signature = true
consul { auto_advertise = false server_auto_join = false client_auto_join = false }
plugin "docker" { config { endpoint = "unix://${dataDir}/no-engine.sock" } }
client {
  enabled           = ${hasClient}
  network_interface = "lo"
  cpu_total_compute = 4000
  options {
    "driver.allowlist"     = "raw_exec"
    "fingerprint.denylist" = "consul,env_aws,env_azure,env_digitalocean,env_gce"
  }
}`;

/** Why Nomad cannot run here, if so. */
export function nomadObstacle(): string | undefined {
  if (NOMAD === undefined) return 'nomad is not installed';
  return spawnSync('setpriv', [...IN_NAMESPACES, 'true']).status === 0 ? undefined : 'cannot create network namespaces';
}

interface NomadOptions {
  readonly executable?: string;
  /** Default true. */
  readonly hasClient?: boolean;
  /** Further HCL. */
  readonly config?: string;
  /** `host:port` of the test's servers on loopback, which Nomad reaches at the same addresses. */
  readonly peers?: readonly string[];
}

/** A Nomad agent with a server, a client and ACLs, in namespaces of its own. */
export class IsolatedNomad {
  readonly dataDir: string;
  /** Leads to the HTTP API. */
  readonly socketPath: string;
  readonly #program: Program;
  readonly #readyLine: string;
  readonly #relays: readonly Server[];

  constructor(
    directory: string,
    { config: addition = '', peers = [], executable = NOMAD, hasClient = true }: NomadOptions = {},
  ) {
    this.#readyLine = hasClient ? 'node registration complete' : 'cluster leadership acquired';
    this.dataDir = join(directory, 'nomad');
    this.socketPath = join(directory, 'nomad.sock');
    const config = join(directory, 'nomad.d');
    mkdirSync(this.dataDir);
    mkdirSync(config);
    writeFileSync(join(config, '1.hcl'), configuration(this.dataDir, hasClient));
    writeFileSync(join(config, '2.hcl'), addition);
    this.#relays = peers.map((peer, n) => {
      const [host = '', port] = peer.split(':');
      const target = { host, port: Number(port), noDelay: true };
      return createServer((from) => pipeline(from, connect(target), from, () => {})).listen(`${this.socketPath}${n}`);
    });
    const relay = [process.execPath, '-e', RELAY, this.socketPath, executable ?? '', config, ...peers];
    this.#program = new Program('setpriv', [...IN_NAMESPACES, ...relay], { runner: [] });
  }

  started(): Promise<void> {
    return this.#program.waitFor(this.#readyLine);
  }

  async kill(): Promise<void> {
    this.#program.kill('SIGKILL');
    await this.#program.exit;
    for (const relay of this.#relays) relay.close();
  }
}
