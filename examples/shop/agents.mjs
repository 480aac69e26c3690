// The agents of a small cluster on one machine: a server and three workers, each a process with a log file.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const WORKERS = [1, 2, 3];
const program = (app) => fileURLToPath(new URL(`../../apps/${app}/dist/bundle/main.mjs`, import.meta.url));
export const steppePath = program('server');

/** The environment without variables that would change what agents and commands do. */
export const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(NOMAD|STEPPE|CONSUL|VAULT)_/.test(name)),
);

/** @param host - address for the API of all agents. @param directory - for their configurations, logs and data */
export function agentsOf({ directory, host }) {
  const common = (name, port) => `
    name      = "${name}"
    bind_addr = "${host}"
    data_dir  = ${JSON.stringify(join(directory, name))}
    advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
    ports { http = ${port} }`;
  const server = `${common('server', 4646)}
    server {
      enabled          = true
      bootstrap_expect = 1
      # A worker counts as down after a few seconds without a heartbeat.
      min_heartbeat_ttl = "1s"
      heartbeat_grace   = "10s"
    }`;
  const worker = (n) => `${common(`worker-${n}`, 4646 + 10 * n)}
    client {
      enabled           = true
      servers           = ["${host}:4647"]
      node_class        = "${n === 1 ? 'main' : 'web'}"
      network_interface = "${loopback()}"
      # All workers use the same address for their tasks, and therefore need different ports.
      min_dynamic_port  = ${20_000 + 1_000 * n}
      max_dynamic_port  = ${20_999 + 1_000 * n}
      meta { examples = ${JSON.stringify(fileURLToPath(new URL('..', import.meta.url)).replace(/[/\\]$/, ''))} }
    }
    # The jobs run modules of this checkout, which a sandbox does not show.
    plugin "node" { config { allowed_isolation = ["process"] } }`;
  return [
    new Agent({ name: 'server', app: 'server', args: ['agent'], config: server, directory }),
    ...WORKERS.map((n) => new Agent({ name: `worker-${n}`, app: 'worker', args: [], config: worker(n), directory })),
  ];
}

class Agent {
  #command;
  #log;
  #process;

  constructor({ name, app, args, config, directory }) {
    this.name = name;
    this.#log = join(directory, `${name}.log`);
    const file = join(directory, `${name}.hcl`);
    writeFileSync(file, config);
    this.#command = [program(app), ...args, `-config=${file}`];
  }

  get pid() {
    return this.#process?.pid;
  }

  get hasEnded() {
    return this.#process !== undefined && (this.#process.exitCode !== null || this.#process.signalCode !== null);
  }

  /** Whether it has opened its ports. Before that, another agent may be using them. */
  get isUp() {
    return this.pid !== undefined && readFileSync(this.#log, 'utf8').includes('==> Steppe agent started!');
  }

  /** The end of its log. */
  get lastWords() {
    return readFileSync(this.#log, 'utf8').trim().split('\n').slice(-5).join('\n');
  }

  start() {
    const log = openSync(this.#log, 'a');
    // In a process group of its own, so that Ctrl-C does not end all agents at the same moment.
    this.#process = spawn(process.execPath, this.#command, {
      detached: true,
      env: environment,
      stdio: ['ignore', log, log],
    });
  }

  async stop() {
    if (this.#process === undefined || this.hasEnded) return;
    this.#process.kill('SIGTERM');
    await once(this.#process, 'exit');
  }
}

function loopback() {
  const [name] = Object.entries(networkInterfaces()).find(([, addresses]) =>
    addresses.some(({ internal }) => internal),
  );
  return name;
}
