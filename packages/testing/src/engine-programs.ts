import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** How to run one kind of engine, isolated from the rest of this machine. */
export interface EngineProgram {
  /** Programs that the machine must have. */
  readonly needed: readonly string[];
  /** A command for the engine; the caller adds its arguments. */
  readonly command: readonly [program: string, ...args: readonly string[]];
  readonly environment: NodeJS.ProcessEnv;
  /** Network in which containers can publish ports; empty for the engine's default. */
  readonly network: string;
  /** Starts what containers need to outlive the service. */
  readonly prepare?: () => ChildProcess;
  /** Starts the service. */
  readonly serve: () => ChildProcess;
}

/** Files of an engine are in a directory, its API is at a socket. */
interface Place {
  readonly folder: string;
  readonly socket: string;
}

/** podman's default runtime and limits fail where the tests themselves run in a container. */
const configuration = (directory: string): string => `[containers]
default_ulimits = ["nofile=20000:20000", "nproc=1024:1024"]
[engine]
runtime = "runc"
[network]
network_config_dir = "${directory}/networks"
`;

export function podman({ folder, socket }: Place): EngineProgram {
  const { CONTAINER_HOST: _, DOCKER_HOST: __, ...others } = process.env;
  const environment = { ...others, CONTAINERS_CONF: join(folder, 'containers.conf') };
  const roots = ['--root', join(folder, 'store'), '--runroot', join(folder, 'run')];
  writeFileSync(environment.CONTAINERS_CONF, configuration(folder));
  const service = [...roots, 'system', 'service', '--time=0', `unix://${socket}`];
  return {
    needed: ['podman', 'runc'],
    command: ['podman', ...roots],
    environment,
    network: '',
    serve: () => spawn('podman', service, { env: environment, stdio: 'ignore' }),
  };
}

/** Docker without access to the machine's own networks and firewall. */
export function docker({ folder, socket }: Place): EngineProgram {
  const containerd = join(folder, 'containerd.sock');
  const file = join(folder, 'containerd.toml');
  writeFileSync(
    file,
    `version = 2
root = "${folder}/containerd"
state = "${folder}/containerd-state"
disabled_plugins = ["io.containerd.grpc.v1.cri"]
[grpc]
address = "${containerd}"
`,
  );
  const flags = {
    containerd,
    'data-root': join(folder, 'store'),
    'exec-root': join(folder, 'run'),
    pidfile: join(folder, 'docker.pid'),
    host: `unix://${socket}`,
    'storage-driver': 'vfs',
    bridge: 'none',
    iptables: false,
    ip6tables: false,
    'ip-forward': false,
    'live-restore': true,
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  return {
    needed: ['docker', 'dockerd', 'containerd', 'runc'],
    command: ['docker', '--host', `unix://${socket}`],
    environment: process.env,
    network: 'steppe-tests',
    prepare: () => spawn('containerd', ['--config', file], { stdio: 'ignore' }),
    serve: () => spawn('dockerd', args, { stdio: 'ignore' }),
  };
}
