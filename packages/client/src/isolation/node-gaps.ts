import { requireMounts } from '@steppe/runtime/internal';
import { posix } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { TaskCgroups } from '../cgroups/task-cgroups.js';
import type { ExecOptions } from '../drivers/exec/exec-options.js';
import { SETPRIV_PATHS } from '../drivers/exec/sandbox-driver.js';
import { isAtOrBelow, SystemView, type Bind } from '../drivers/exec/system-view.js';
import type { TaskDriver } from '../drivers/task-driver.js';
import type { RuntimeParts } from '../runtime/parts/create-parts.js';
import { permittedNames } from '../runtime/permitted-names.js';
import { findGapsOf, gapsOf, type IsolationGap } from './isolation-gap.js';
import { observeTask, type ObservedTask } from './observe-task.js';
import { findSecretsOnDisk, findSwappableSecrets } from './secrets-gaps.js';

interface NodeGapsDeps {
  readonly parts: RuntimeParts;
  readonly cgroups: TaskCgroups;
  readonly exec: TaskDriver;
  readonly sandbox: ExecOptions | undefined;
}

/** Finds the gaps in the isolation of secrets and of process tasks. */
export async function findNodeGaps(deps: NodeGapsDeps): Promise<readonly IsolationGap[]> {
  const { storage, allocations, options } = deps.parts;
  const isAllowed = permittedNames('driver', options.lists ?? {});
  const wantsSandbox = ['exec', 'java', 'node'].some(isAllowed);
  const ids = [...allocations.runners()].map(({ id }) => id);
  const uid = process.getuid?.();
  await requireMounts(storage.allocRoot);
  return [
    ...gapsOf('NOT_ROOT', uid === 0 ? undefined : `its user is ${uid}`),
    ...gapsOf('NO_TMPFS', storage.tmpfsProblem),
    ...(await findSecretsOnDisk(ids.map((id) => storage.directories.root(id)))),
    ...findSwappableSecrets(ids),
    ...gapsOf('INGRESS_PORTS_OPEN', allocations.ingressPorts?.problem),
    ...(wantsSandbox || isAllowed('raw_exec') ? await findProcessGaps(deps, wantsSandbox) : []),
  ];
}

async function findProcessGaps(
  { parts, cgroups, exec, sandbox }: NodeGapsDeps,
  wantsSandbox: boolean,
): Promise<readonly IsolationGap[]> {
  const { chrootEnv, hiddenPaths = [] } = sandbox ?? {};
  const { detected, healthDescription, attributes } = await exec.fingerprint();
  await requireMounts(...Object.keys(chrootEnv ?? {}), ...hiddenPaths);
  const system = SystemView.ofTask(chrootEnv);
  const tasks = await observeTasks(parts, system.appearancesOf(hiddenPaths));
  const idsOf = (lack: 'isUnlimited' | 'isUnfiltered'): readonly string[] =>
    tasks.filter((task) => task[lack]).map(({ id }) => id);
  const ofCgroups = await findGapsOf(cgroups);
  const keepsChroot = wantsSandbox && detected && !SETPRIV_PATHS.some((path) => system.hasFile(path));
  // A restart helps a task only once its node has the protection.
  const canLimit = cgroups.problem === undefined;
  const seccomp = attributes['driver.exec.seccomp'] ?? '';
  const canFilter = ['default', 'strict'].includes(seccomp);
  return [
    ...ofCgroups,
    ...(wantsSandbox && !detected ? gapsOf('NO_SANDBOX', healthDescription) : []),
    ...(wantsSandbox && seccomp === 'unavailable' ? gapsOf('NO_SECCOMP', process.arch) : []),
    ...(keepsChroot ? gapsOf('CHROOT_KEPT', 'their root has no setpriv') : []),
    ...(canLimit ? gapsOf('TASKS_UNLIMITED', ...idsOf('isUnlimited')) : []),
    ...(canFilter ? gapsOf('TASKS_UNFILTERED', ...idsOf('isUnfiltered')) : []),
    ...gapsOf('FILES_VISIBLE', ...tasks.map(({ id, visible: [path] }) => path && `${id} sees ${path}`)),
  ];
}

async function observeTasks(
  { allocations, storage }: RuntimeParts,
  hidden: readonly Bind[],
): Promise<readonly (ObservedTask & { readonly id: string })[]> {
  const tasks = [];
  for (const runner of Array.from(allocations.runners())) {
    for (const { name, volumeMounts } of runner.isTerminal ? [] : (runner.group?.tasks ?? [])) {
      await setImmediate();
      const { hasOwnFiles, state } = runner.task(name);
      if (state.state !== 'running') continue;
      // A volume shows a hidden file on purpose.
      const volumes = (volumeMounts ?? []).map(({ destination }) => posix.resolve('/', destination));
      const expected = hidden.filter(({ target }) => !volumes.some((volume) => isAtOrBelow(volume, target)));
      const task = observeTask(storage.directories.task(runner.id, name).root, hasOwnFiles ? expected : undefined);
      if (task !== undefined) tasks.push({ ...task, id: runner.id.slice(0, 8) });
    }
  }
  return tasks;
}
