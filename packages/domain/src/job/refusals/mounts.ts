import type { Task } from '../task.js';
import type { TaskGroup } from '../task-group.js';

/** Each one is looked up, and may need a bind mount by the agent. */
export const MAX_TASK_MOUNTS = 128;

const TASK_DIRECTORIES = ['/alloc', '/local', '/secrets', '/tmp'];
const IN_SANDBOX: Readonly<Record<string, string>> = {
  NOMAD_ALLOC_DIR: '/alloc',
  NOMAD_TASK_DIR: '/local',
  NOMAD_SECRETS_DIR: '/secrets',
};

interface SandboxMount {
  /** Absolute and normalized. */
  readonly target: string;
  readonly propagation: string;
  readonly isDevice?: boolean | undefined;
}

/** Whether a path is below one of these mounts, or below a directory of the task. */
export const isInsideMount = (path: string, targets: readonly string[]): boolean =>
  [...TASK_DIRECTORIES, ...targets].some((directory) => path.startsWith(`${directory}/`));

/** Why the sandbox of `exec`, `java` and `node` cannot have these volumes; `undefined` if it can. */
export function sandboxMountProblem(mounts: readonly SandboxMount[]): string | undefined {
  if (mounts.some(({ propagation }) => propagation === 'bidirectional'))
    return 'the propagation mode "bidirectional" needs a container';
  if (mounts.length > MAX_TASK_MOUNTS) return `a task may have ${MAX_TASK_MOUNTS} volume mounts, got ${mounts.length}`;
  const targets = mounts.map(({ target }) => target);
  for (const { target, isDevice = false } of mounts) {
    // `mknod` follows no symlink in the last component.
    if (isDevice && /^\/dev\/[^/]+$/.test(target)) continue;
    // Links in these directories lead to any path of the node.
    if (target === '/' || /^\/(?:proc\/|dev\/(?!shm(?:\/|$)))/.test(target))
      return `a volume cannot be mounted at ${target}, which is the root or below /proc or /dev`;
    if (isDevice && isInsideMount(target, ['/dev', ...targets]))
      return `a block device cannot be mounted at ${target}, below a directory of the task or inside another volume`;
  }
  return undefined;
}

/** Why a task of a built-in driver cannot start with its volumes, or as a CSI plugin. */
export function* mountProblems(task: Task, { volumes }: TaskGroup): Generator<string> {
  const { driver, config, volumeMounts, csiPlugin } = task;
  // Without `isolation`, the node decides.
  const isolation = driver === 'node' ? config['isolation'] : undefined;
  if (driver === 'raw_exec' || isolation === 'process' || isolation === 'thread') {
    if (volumeMounts.length > 0) yield 'volume_mount needs a driver that isolates the file system';
    return;
  }
  if (
    csiPlugin !== undefined &&
    absolute(csiPlugin.mountDir || '/csi') === absolute(csiPlugin.stagePublishBaseDir || '/local/csi')
  )
    yield 'mount_dir and stage_publish_base_dir must differ';
  if (driver === 'docker' || driver === 'podman') return;
  if (csiPlugin !== undefined && csiPlugin.type !== 'controller' && (driver !== 'node' || isolation === 'sandbox'))
    yield `a ${csiPlugin.type} plugin cannot mount volumes from a sandbox: use docker, podman or raw_exec`;
  const problem = sandboxMountProblem(
    volumeMounts.map(({ volume, destination, propagationMode }) => ({
      target: absolute(
        destination.replace(/\$\{(\w+)\}/g, (all, name: string) =>
          Object.hasOwn(IN_SANDBOX, name) ? `${IN_SANDBOX[name]}` : all,
        ),
      ),
      propagation: propagationMode,
      isDevice: volumes[volume]?.attachmentMode === 'block-device',
    })),
  );
  if (problem !== undefined) yield problem;
}

/** Like `posix.resolve('/', path)`, which browsers lack. */
function absolute(path: string): string {
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}
