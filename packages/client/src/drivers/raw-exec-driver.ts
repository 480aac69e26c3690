import type { DriverInfo } from '@steppe/domain';
import { DRIVER_SETTINGS } from '@steppe/domain/internal';
import { requireMounts } from '@steppe/runtime/internal';
import { isAbsolute, resolve } from 'node:path';
import { makeExecutable } from '../alloc-fs/make-executable.js';
import { limitsOf, type TaskCgroups } from '../cgroups/task-cgroups.js';
import { clientError } from '../errors.js';
import { DENIED_ID_SETTINGS, deniedIds, type DeniedIds } from './denied-ids.js';
import type { ExecContext } from './commands/exec-context.js';
import { withoutVariables } from './denied-variables.js';
import { DriverConfig } from './driver-config.js';
import { findCommand } from './find-command.js';
import { ProcessDriver } from './process-driver.js';
import { resolveProcessUser } from './process-user.js';
import { driverProgram } from './program.js';
import { PLAIN_DRIVER, type DriverAbilities } from './alloc-context.js';
import { userSwitch } from '../host/system-tools.js';
import { networkLauncher, prepareProcessNetwork } from './resolver-file.js';
import type { SupervisorDeps } from './supervisor/supervisor-client.js';
import type { RunningTask, TaskDriver, TaskStart } from './task-driver.js';

export interface RawExecOptions {
  /** Whether tasks may run on this node without isolation, as the agent's own user. */
  readonly enabled: boolean;
  /** Environment variables that no task gets; `*` is a wildcard. Default: none. */
  readonly deniedVariables?: readonly string[];
  /** Default: none. */
  readonly deniedIds?: DeniedIds;
}

/** Reads the `config` block of `plugin "raw_exec"`. @throws DRIVER_CONFIG_INVALID */
export function rawExecOptions(config: Readonly<Record<string, unknown>> = {}): RawExecOptions {
  // Earlier versions of Nomad had `no_cgroups`, which has no effect.
  const known = ['enabled', 'denied_envvars', ...DENIED_ID_SETTINGS, 'no_cgroups'];
  const settings = new DriverConfig('raw_exec', config, known);
  return {
    enabled: ['true', '1'].includes(settings.text('enabled', 'false')),
    deniedVariables: settings.texts('denied_envvars'),
    deniedIds: deniedIds(settings),
  };
}

export interface ProcessDriverDeps extends Pick<SupervisorDeps, 'clock'> {
  /** Path of the supervisor program; default: the installed one. */
  readonly program?: string;
  /** Limits the resources of tasks; default: no limits. */
  readonly cgroups?: TaskCgroups | undefined;
}

/** Abilities of drivers that run host processes. Joining a network namespace requires root. */
export const processAbilities = (): DriverAbilities => ({ ...PLAIN_DRIVER, groupNetwork: process.getuid?.() === 0 });

/** Accepted without effect, because most tasks need these only on shared machines. */
const CGROUP_SETTINGS = ['cgroup_v2_override', 'cgroup_v1_override'];
const SETTINGS = DRIVER_SETTINGS.raw_exec;
const MAX_OOM_SCORE = 1_000;

/** Runs a command as a process without isolation, as the agent's user unless the task sets another. */
export class RawExecDriver extends ProcessDriver implements TaskDriver {
  readonly name = 'raw_exec';
  readonly abilities = processAbilities();
  readonly #options: RawExecOptions;
  readonly #cgroups: TaskCgroups | undefined;

  constructor(options: RawExecOptions, { cgroups, clock, program }: ProcessDriverDeps) {
    super({ clock, program: () => program ?? driverProgram('task-supervisor') });
    this.#options = options;
    this.#cgroups = cgroups;
  }

  async fingerprint(): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    return this.#options.enabled
      ? { attributes: { 'driver.raw_exec': '1' }, detected: true, healthy: true, healthDescription: 'Healthy' }
      : { attributes: {}, detected: false, healthy: false, healthDescription: 'disabled' };
  }

  async start(task: TaskStart): Promise<RunningTask> {
    const { enabled, deniedIds: denied } = this.#options;
    if (!enabled) {
      throw clientError(
        { code: 'DRIVER_DISABLED', driver: this.name },
        `driver "${this.name}" is disabled on this node`,
      );
    }
    const config = new DriverConfig(this.name, task.config, SETTINGS);
    const command = {
      command: await findCommand(config.text('command'), task),
      args: config.texts('args'),
      env: this.#environment(task, config),
      folder: workDir(config) || task.taskFolder,
      oomScoreAdj: config.count('oom_score_adj', { max: MAX_OOM_SCORE }),
      user: await resolveProcessUser(task, config, denied),
      network: await prepareProcessNetwork(task),
      cgroup: limitsOf(this.#cgroups, task),
      heartbeatMs: 0,
      notes: CGROUP_SETTINGS.filter((name) => config.has(name)).map((name) => `Started without ${name}: not supported`),
    };
    await requireMounts(command.folder, resolve(command.folder, command.command));
    makeExecutable(task.taskFolder, command.command);
    return this.withCommands(await this.tasks.start(task, command), task);
  }

  protected async commandPlace(task: TaskStart): Promise<ExecContext> {
    const config = new DriverConfig(this.name, task.config, SETTINGS);
    const user = await resolveProcessUser(task, config, this.#options.deniedIds);
    const network = await prepareProcessNetwork(task);
    return {
      launcher: [
        ...(network === undefined ? [] : networkLauncher(network)),
        ...(user === undefined ? [] : ['chroot', ...userSwitch(user)]),
      ],
      env: this.#environment(task, config),
      folder: workDir(config) || task.taskFolder,
      cgroup: this.#cgroups?.planFor(task),
    };
  }

  #environment(task: TaskStart, config: DriverConfig): Readonly<Record<string, string>> {
    const { deniedVariables = [] } = this.#options;
    return withoutVariables(task.env, [...deniedVariables, ...config.texts('denied_envvars')]);
  }

  shareCores(cores: readonly number[]): void {
    this.#cgroups?.share(cores);
  }
}

/** The setting `work_dir`; empty if it is not set. */
export function workDir(config: DriverConfig): string {
  const directory = config.text('work_dir', '');
  if (directory === '' || isAbsolute(directory)) return directory;
  throw config.invalid('work_dir', 'must be an absolute path');
}
