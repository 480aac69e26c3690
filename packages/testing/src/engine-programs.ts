import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** How to run one kind of engine, isolated from the rest of this machine. */
export interface EngineProgram {
  /** Programs that the machine must have. */
  readonly needed: readonly string[];
  /** A command for the engine; the caller adds its arguments. */
  readonly command: readonly [program: string, ...args: readonly string[]];
  readonly environment: NodeJS.ProcessEnv;
  /** What to put before a command so that it runs in the engine's network namespace. */
  readonly enter: readonly string[];
  /** Arguments of `run` that show whether the engine's networks work. */
  readonly probe: readonly string[];
  /** Creates what the service needs. @returns a process that containers need to outlive the service */
  readonly prepare?: () => ChildProcess | undefined;
  /** Starts the service. */
  readonly serve: () => ChildProcess;
  /** Ends processes that the engine has left. */
  readonly cleanUp?: () => void;
}

/** Files of an engine are in a directory, its API is at a socket. */
interface Place {
  readonly directory: string;
  readonly socket: string;
}

export interface ProgramSettings {
  /** Whether Podman gets a network namespace for its bridges and firewall rules. Docker always does. */
  readonly ownNetwork?: boolean;
  /** More flags for `dockerd`. */
  readonly flags?: readonly string[];
}

const PUBLISH = ['--publish=127.0.0.1::80'];
const NOBODY = 65_534;

/** Without the variables that lead clients to other engines, and with the directories of system programs. */
const plainEnvironment = (): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(?:DOCKER|CONTAINER)_/.test(name))),
  PATH: `${process.env['PATH']}:/usr/sbin`,
});

/** A network namespace that is mounted in the engine's directory. `nsenter` fails until it has been created. */
function networkNamespace(directory: string) {
  const path = join(directory, 'network');
  const create = (): void => {
    writeFileSync(path, '');
    execFileSync('unshare', [`--net=${path}`, 'ip', 'link', 'set', 'lo', 'up'], { env: plainEnvironment() });
  };
  return { create, enter: ['nsenter', `--net=${path}`] as const, needed: ['ip', 'nsenter', 'unshare'] };
}

/** podman's default runtime and limits fail where the tests themselves run in a container. */
const configuration = (directory: string): string => `[containers]
default_ulimits = ["nofile=20000:20000", "nproc=1024:1024"]
[engine]
runtime = "runc"
[network]
network_config_dir = "${directory}/networks"
`;

export function podman({ directory, socket }: Place, { ownNetwork = false }: ProgramSettings): EngineProgram {
  const environment = {
    ...plainEnvironment(),
    CONTAINERS_CONF: join(directory, 'containers.conf'),
    CONTAINERS_REGISTRIES_CONF: join(directory, 'registries.conf'),
  };
  const roots = ['--root', join(directory, 'store'), '--runroot', join(directory, 'run')];
  writeFileSync(environment.CONTAINERS_CONF, configuration(directory));
  // Docker allows plain HTTP on loopback by default.
  writeFileSync(environment.CONTAINERS_REGISTRIES_CONF, '[[registry]]\nlocation = "127.0.0.1"\ninsecure = true\n');
  const network = ownNetwork ? networkNamespace(directory) : undefined;
  const command: EngineProgram['command'] =
    network === undefined ? ['podman', ...roots] : [...network.enter, 'podman', ...roots];
  const [program, ...service] = [...command, 'system', 'service', '--time=0', `unix://${socket}`];
  return {
    needed: ['podman', 'runc', ...(network?.needed ?? [])],
    command,
    environment,
    enter: network?.enter ?? [],
    probe: PUBLISH,
    prepare: () => {
      network?.create();
      return undefined;
    },
    serve: () => spawn(program, service, { env: environment, stdio: 'ignore' }),
  };
}

/** Podman as the user `nobody`, who has no subordinate ids: containers have only root, and no network. */
export function rootlessPodman({ directory, socket }: Place): EngineProgram {
  const runtime = join(directory, 'runtime');
  const environment = {
    PATH: plainEnvironment()['PATH'],
    HOME: directory,
    XDG_RUNTIME_DIR: runtime,
    CONTAINERS_CONF: join(directory, 'containers.conf'),
  };
  const asNobody = [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups', 'env', `--chdir=${directory}`];
  const args = [...asNobody, 'podman', '--storage-driver=vfs', '--cgroup-manager=cgroupfs'];
  const service = [...args, 'system', 'service', '--time=0', `unix://${socket}`];
  return {
    needed: ['podman', 'runc', 'setpriv'],
    command: ['setpriv', ...args],
    environment,
    enter: [],
    probe: ['--network=none'],
    prepare: () => {
      writeFileSync(environment.CONTAINERS_CONF, configuration(directory));
      mkdirSync(runtime, { mode: 0o700 });
      for (const path of [directory, runtime]) chownSync(path, NOBODY, NOBODY);
      return undefined;
    },
    serve: () => spawn('setpriv', service, { env: environment, stdio: 'ignore' }),
    // This process holds the user namespace.
    cleanUp: () => process.kill(Number(readFileSync(join(runtime, 'libpod/tmp/pause.pid'), 'utf8')), 'SIGKILL'),
  };
}

/** Docker in a network namespace of its own, which has its bridges and its firewall rules. */
export function docker({ directory, socket }: Place, { flags: more = [] }: ProgramSettings): EngineProgram {
  const environment = { ...plainEnvironment(), DOCKER_CONFIG: join(directory, 'client') };
  const network = networkNamespace(directory);
  const [nsenter, namespace] = network.enter;
  const inside = (...command: readonly string[]): ChildProcess =>
    spawn(nsenter, [namespace, ...command], { env: environment, stdio: 'ignore' });
  const containerd = join(directory, 'containerd.sock');
  const file = join(directory, 'containerd.toml');
  writeFileSync(
    file,
    `version = 2
root = "${directory}/containerd"
state = "${directory}/containerd-state"
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]
[grpc]
address = "${containerd}"
`,
  );
  const flags = {
    containerd,
    'config-file': join(directory, 'daemon.json'),
    'data-root': join(directory, 'store'),
    'exec-root': join(directory, 'run'),
    pidfile: join(directory, 'docker.pid'),
    host: `unix://${socket}`,
    'storage-driver': 'vfs',
    'live-restore': true,
  };
  const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  return {
    needed: ['docker', 'dockerd', 'containerd', 'runc', 'iptables', ...network.needed],
    command: ['docker', '--host', `unix://${socket}`],
    environment,
    enter: network.enter,
    probe: PUBLISH,
    prepare: () => {
      writeFileSync(flags['config-file'], '{}');
      network.create();
      return inside('containerd', '--config', file);
    },
    serve: () => inside('dockerd', ...args, ...more),
  };
}
