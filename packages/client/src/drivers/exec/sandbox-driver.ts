import { isIngress, MAX_TASK_MOUNTS, sandboxMountProblem } from '@steppe/domain/internal';
import type { Clock } from '@steppe/runtime';
import { captureProgram, requireMounts, taskProcessTitle } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { constants } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { openBelow } from '../../alloc-fs/directory.js';
import { recordsDirectory } from '../../alloc-fs/records.js';
import { namesBelow } from '../../alloc-fs/resolve-path.js';
import type { TaskCgroups } from '../../cgroups/task-cgroups.js';
import { clientError } from '../../errors.js';
import { writeResolverFile } from '../resolver-file.js';
import type { ExecContext } from '../commands/exec-context.js';
import type { DriverConfig } from '../driver-config.js';
import { ProcessDriver } from '../process-driver.js';
import { resolveProcessUser } from '../process-user.js';
import { driverProgram } from '../program.js';
import type { TaskCommand as MainCommand } from '../supervisor/supervised-task.js';
import { SYSTEM_PATH, TOOL_PATH } from '../../host/system-tools.js';
import { readText } from '../../host/text-reader.js';
import { enterSingleRoot } from '../../migrations/single-root.js';
import type { RunningTask, TaskCommand, TaskExit, TaskStart } from '../task-driver.js';
import type { AllocContext } from '../alloc-context.js';
import { capabilitiesOf, DEFAULT_CAPABILITIES, hasCapability, UNPRIVILEGED_CAPABILITIES } from './capabilities.js';
import { taskNamespaceMode, type ExecOptions } from './exec-options.js';
import type { TaskRoot } from './find-in-root.js';
import { confine, createNamespaces, enterNamespaces, REQUIRE_TOOLS, type Confinement } from './isolated-command.js';
import { ownBinds, rootDirScript, volumeBinds, type TaskBind } from './root-dir.js';
import { SeccompLoader } from './seccomp-loader.js';
import { SystemView } from './system-view.js';
import { findMainProcess, waitForIsolatedShell } from './waiting-shell.js';

const KILLED_BY_FILTER = 'A 32-bit program needs plugin "exec" { config { seccomp = "default" } } on the node';
export interface ExecDriverDeps {
  readonly clock: Clock;
  /** Path of the supervisor program; default: the installed one. */
  readonly program?: string;
  readonly cgroups: TaskCgroups;
}

const DEFAULT_USER = 'nobody';
export const SETPRIV_PATHS = ['/usr/bin/setpriv', '/bin/setpriv'];
/**
 * Fails with the reason if a tool or a privilege is missing. BusyBox lacks `env -S`, and util-linux before 2.34
 * `--root`.
 */
const CHECK = `
${REQUIRE_TOOLS}
env -S true && exec unshare --mount --pid --ipc --fork --root=/ true`;
/** Drivers are fingerprinted together, and share one run. */
let runningCheck: Promise<string | undefined> | undefined;

/**
 * A driver that runs each task in its own root filesystem, with the system's programs but without the node's other
 * files, processes and users.
 */
export abstract class SandboxDriver extends ProcessDriver {
  readonly abilities = { fileSystem: 'own', groupNetwork: true, hostname: false, defaultUser: DEFAULT_USER } as const;
  protected readonly seccomp: SeccompLoader;
  readonly #options: ExecOptions;
  readonly #cgroups: TaskCgroups;
  readonly #clock: Clock;
  #canIsolate = false;

  constructor(options: ExecOptions, { cgroups, clock, program }: ExecDriverDeps) {
    super({
      clock,
      program: () => program ?? driverProgram('task-supervisor'),
      mainProcess: findMainProcess,
    });
    this.#options = options;
    this.#cgroups = cgroups;
    this.#clock = clock;
    this.seccomp = new SeccompLoader(options.seccomp);
  }

  /** The settings of a task. Those of the sandbox that a driver does not accept have their defaults. */
  protected abstract readConfig(task: TaskStart): DriverConfig;

  protected readSystemView(): SystemView {
    return SystemView.ofTask(this.#options.chrootEnv);
  }

  /** Must precede {@link readSystemView}, which looks these paths up. @throws MOUNT_NOT_ANSWERING */
  protected requireSystem(): Promise<void> {
    return requireMounts(...Object.keys(this.#options.chrootEnv ?? {}));
  }

  /** @param findCommand - returns the command with the paths that the task sees */
  protected async startInSandbox(
    task: TaskStart,
    system: SystemView,
    findCommand: (root: TaskRoot) => Pick<MainCommand, 'command' | 'args' | 'env' | 'heartbeatMs'>,
  ): Promise<RunningTask> {
    const config = this.readConfig(task);
    const pidMode = taskNamespaceMode(config, 'pid', this.#options);
    const ipcMode = taskNamespaceMode(config, 'ipc', this.#options);
    const confinement = await this.#buildConfinement(task, config, system);
    const { surroundings, taskFolder } = task;
    if (surroundings === undefined) throw refused('the allocation directories are unknown');
    const named = ['command', 'module'].flatMap((key) => (config.has(key) ? config.text(key) : []));
    const searched = named.flatMap((path) => (path.includes('/') ? path : SYSTEM_PATH.split(':')));
    await requireMounts(...searched.flatMap((path) => system.onNode(path) ?? []));
    // A path cannot be hidden without knowing where it leads.
    await requireMounts(...(this.#options.hiddenPaths ?? []));
    const binds = bindsOf(taskFolder, surroundings, system);
    const hasReadOnlyDevice = binds.some(({ isDevice, readOnly }) => isDevice === true && readOnly === true);
    if (hasReadOnlyDevice && hasCapability(confinement.capabilities, 'dac_override')) {
      throw refused(
        'a block device cannot be read-only for a task with the capability dac_override: add it to cap_drop',
      );
    }
    const rootScript = rootDirScript({
      mountPoint: join(recordsDirectory(taskFolder), 'root'),
      system,
      binds,
      hiddenPaths: [dirname(surroundings.folders.allocation), ...(this.#options.hiddenPaths ?? [])],
      resolverFile: await prepareResolverFile(taskFolder, surroundings, system),
    });
    const namespaces = createNamespaces({
      title: taskProcessTitle('exec', task),
      rootScript,
      pidMode,
      ipcMode,
      network: surroundings.network?.namespace,
    });
    const { launcher, prefix } = confine(withGroup(confinement, await task.takeGroupId?.()), {
      hasChrootEnv: this.#options.chrootEnv !== undefined,
      initTitle: pidMode === 'host' ? undefined : taskProcessTitle('init', task),
    });
    const filter = await this.seccomp.buildPrefix(confinement.capabilities);
    const main = findCommand({ system, binds });
    const [program = '', ...args] = [...prefix, main.command, ...main.args];
    const keepsChroot =
      confinement.innerSetpriv === undefined && !hasCapability(confinement.capabilities, 'sys_chroot');
    const running = await this.tasks.start(task, {
      command: program,
      args,
      env: main.env,
      launcher: [...filter, ...namespaces, ...launcher],
      owner: confinement.user,
      cgroup: this.#cgroups.planFor(task),
      heartbeatMs: main.heartbeatMs,
      notes: keepsChroot ? ['Started with the capability sys_chroot: dropping it needs setpriv in chroot_env'] : [],
    });
    const explain = ({ exitCode, signal }: TaskExit): void => {
      const isFiltered = signal === constants.signals.SIGSYS || exitCode === 128 + constants.signals.SIGSYS;
      if (isFiltered && filter.length > 0 && this.#options.seccomp !== 'default') task.report?.(KILLED_BY_FILTER);
    };
    running.exit.then(explain, () => undefined);
    return this.withCommands(running, task);
  }

  protected async commandPlace(task: TaskStart, pid: number, { hasTerminal }: TaskCommand): Promise<ExecContext> {
    await this.requireSystem();
    const usual = await this.#buildConfinement(task, this.readConfig(task), this.readSystemView());
    const confinement = withGroup(usual, await readIngressGroup(task, pid));
    const filter = await this.seccomp.buildPrefix(confinement.capabilities);
    const shell = await waitForIsolatedShell(pid, this.#clock);
    if (shell === undefined) throw refused('the task has just ended');
    const common = { env: task.env, cgroup: this.#cgroups.planFor(task) };
    const singleRoot = enterSingleRoot(task, shell, confinement.user);
    if (singleRoot !== undefined)
      return { ...common, launcher: [...filter, ...singleRoot], folder: confinement.workDirectory };
    const { launcher, prefix } = confine(confinement, { hasChrootEnv: this.#options.chrootEnv !== undefined });
    const title = taskProcessTitle('command', task);
    return {
      ...common,
      launcher: [...filter, ...enterNamespaces(shell, { title, hasTerminal, user: confinement.user }), ...launcher],
      prefix,
      folder: undefined,
    };
  }

  async #buildConfinement(task: TaskStart, config: DriverConfig, system: SystemView): Promise<Confinement> {
    const { allowedCapabilities, allowedUserCapabilities = allowedCapabilities, deniedIds } = this.#options;
    const workDirectory = config.text('work_dir', '/');
    if (!isAbsolute(workDirectory)) {
      throw refused(`work_dir must be absolute but got relative path ${JSON.stringify(workDirectory)}`);
    }
    const asked = { add: config.texts('cap_add'), drop: config.texts('cap_drop') };
    const ofRoot = capabilitiesOf({ ...asked, defaults: DEFAULT_CAPABILITIES, allowed: allowedCapabilities });
    const problem = await this.findProblem();
    if (problem !== undefined) throw refused(`tasks cannot be isolated: ${problem}`);
    const user = await resolveProcessUser({ user: task.user || DEFAULT_USER }, config, deniedIds);
    const capabilities =
      user === undefined || user.uid === 0
        ? ofRoot
        : capabilitiesOf({ ...asked, defaults: UNPRIVILEGED_CAPABILITIES, allowed: allowedUserCapabilities });
    return { user, capabilities, workDirectory, innerSetpriv: SETPRIV_PATHS.find((path) => system.hasFile(path)) };
  }

  shareCores(cores: readonly number[]): void {
    this.#cgroups.share(cores);
  }

  /** Why this node cannot isolate tasks; `undefined` if it can. */
  protected async findProblem(): Promise<string | undefined> {
    if (this.#canIsolate) return undefined;
    if (process.platform !== 'linux') return 'Driver needs Linux';
    if (process.getuid?.() !== 0) return 'Driver must run as root';
    if (this.#cgroups.problem !== undefined) return `Driver cannot limit tasks: ${this.#cgroups.problem}`;
    runningCheck ??= captureProgram('/bin/sh', ['-c', CHECK], { env: { PATH: TOOL_PATH }, timeoutMs: 60_000 })
      .then(({ stderr, failure }) => failure && (stderr || failure), errorMessage)
      .finally(() => (runningCheck = undefined));
    const problem = await runningCheck;
    if (problem !== undefined) return `Driver cannot isolate tasks: ${problem}`;
    this.#canIsolate = true;
    return undefined;
  }
}

const refused = (message: string): Error => clientError({ code: 'DRIVER_START_REFUSED' }, message);

/** Reads the group ID of an ingress task, which a command needs in order to inspect that task's processes. */
async function readIngressGroup({ surroundings }: TaskStart, pid: number): Promise<number | undefined> {
  const { namespace = '', jobId = '' } = surroundings?.origin ?? {};
  if (!isIngress(namespace, jobId)) return undefined;
  const main = findMainProcess(pid);
  const [, gid] = /^Gid:\t(\d+)/m.exec(await readText(`/proc/${main}/status`).catch(() => '')) ?? [];
  return Number(gid) || undefined;
}

/** Replaces the primary group. The user's own group stays among the supplementary groups. */
const withGroup = (confinement: Confinement, gid: number | undefined): Confinement =>
  gid === undefined ? confinement : { ...confinement, user: { uid: 0, groups: [0], ...confinement.user, gid } };

/** The task's directories and volumes. @throws DRIVER_START_REFUSED for one that cannot be mounted safely */
function bindsOf(taskDir: string, surroundings: AllocContext, system: SystemView): readonly TaskBind[] {
  const { folders, mounts } = surroundings;
  // Resolving the targets takes time.
  const volumes = volumeBinds(mounts.slice(0, MAX_TASK_MOUNTS), system);
  const problem = sandboxMountProblem(mounts.map((mount, at) => ({ ...mount, target: volumes[at]?.target ?? '' })));
  if (problem !== undefined) throw refused(problem);
  const own = ownBinds(taskDir, surroundings);
  // Only the agent can write to their parents, so they are still directories when `mount` follows their paths.
  for (const { source } of own) {
    openBelow(folders.allocation, namesBelow(folders.allocation, source) ?? [], { create: true }).close();
  }
  return [...own, ...volumes];
}

/** Writes the name servers of the group to a file. @returns its path; empty if the group uses those of the node */
async function prepareResolverFile(
  taskDir: string,
  { dns, fallbackDns }: AllocContext,
  system: SystemView,
): Promise<string> {
  // `chroot_env` may give tasks a file of the operator's choice.
  const settings = dns ?? (system.showsOwn('/etc/resolv.conf') ? fallbackDns : undefined);
  return settings === undefined ? '' : writeResolverFile(taskDir, settings);
}
