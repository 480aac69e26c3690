import type {
  DriverAbilities,
  DriverNetwork,
  GroupNetworks,
  RunningTask,
  TaskDriver,
  TaskExit,
  TaskPrefetch,
  TaskStart,
} from '@steppe/client';
import {
  findContainerPidsCgroup,
  gapsOf,
  registerGaps,
  watchRefusedForks,
  type IsolationGap,
} from '@steppe/client/internal';
import type { DriverInfo } from '@steppe/domain';
import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { requireMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import type { Container, Engine } from './engine/engine.js';
import { startRefused } from './errors.js';
import type { EngineHealth } from './fingerprint/engine-health.js';
import type { CredentialSources } from './images/credentials.js';
import { ImageCollector } from './images/image-collector.js';
import { ImagePrefetcher } from './images/image-prefetcher.js';
import { Images } from './images/images.js';
import { ContainerLogs } from './logs/container-logs.js';
import { migrateContainerRecord } from './migrations/migrate-container-record.js';
import { EngineGroupNetworks } from './networks/engine-group-networks.js';
import { containerRequest, type ContainerRequest } from './request/container-request.js';
import { logConfig, logFileBytes } from './request/log-config.js';
import { MountSources } from './request/mount-sources.js';
import { containerName } from './request/names.js';
import { containerNetwork } from './request/network.js';
import { seccompFiles } from './request/security.js';
import type { PluginSettings } from './settings/plugin-settings.js';
import type { Fields } from './settings/settings-reader.js';
import type { TaskSettings } from './settings/task-settings.js';
import { ContainerCores } from './tasks/container-cores.js';
import { ContainerStateFile, type ContainerRecord } from './tasks/container-state-file.js';
import { ContainerStarter } from './tasks/container-starter.js';
import { ContainerTask } from './tasks/container-task.js';
import { DanglingContainers } from './tasks/dangling-containers.js';
import { driverNetwork } from './tasks/driver-network.js';
import { waitForEngine } from './tasks/wait-for-engine.js';

/** What distinguishes the drivers of this package. */
export interface ContainerDriverOptions {
  readonly name: string;
  readonly plugin: PluginSettings;
  /** Reads the `config` block of a task. @throws DRIVER_CONFIG_INVALID */
  readonly readSettings: (config: Fields, task: Pick<TaskStart, 'allocId'>) => TaskSettings;
  readonly exitOf: (container: Container) => TaskExit;
}

export interface ContainerDriverDeps {
  readonly engine: Engine;
  readonly health: EngineHealth;
  readonly credentials: CredentialSources;
  /** Records which namespaces have pulled which images. Default: that is kept in memory. */
  readonly pullsFile?: string | undefined;
  /** Cores for tasks without reserved ones, such as `0-3`, on nodes that offer none for reservation; empty if unknown. */
  readonly sharedCores: () => string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A task whose container exists. */
interface StartedTask extends ContainerRecord {
  readonly task: TaskStart;
  readonly network: DriverNetwork | undefined;
  readonly hasEnded?: boolean;
  /** The pid of its main process; 0 if it is unknown. */
  readonly pid: number;
}

type TaskLocation = Pick<TaskStart, 'taskFolder' | 'before' | 'onUnreadableRecord'>;

/** The stored handle of a running task. */
const HANDLE = v.object({
  containerId: lenient.text,
  imageId: lenient.text,
  network: lenient.optional(
    v.object({ address: v.string(), isAdvertised: v.boolean(), ports: lenient.map(lenient.number) }),
  ),
});

/** Runs tasks in containers of an engine that offers Docker's API. */
export class ContainerDriver implements TaskDriver {
  readonly name: string;
  readonly abilities: DriverAbilities = {
    fileSystem: 'own',
    groupNetwork: true,
    hostname: true,
    environment: 'own',
  };
  readonly groupNetworks: GroupNetworks;
  readonly #options: ContainerDriverOptions;
  readonly #deps: ContainerDriverDeps;
  readonly #images: Images;
  readonly #collector: ImageCollector;
  readonly #prefetcher: ImagePrefetcher;
  readonly #starter: ContainerStarter;
  readonly #dangling: DanglingContainers;
  readonly #cores: ContainerCores;
  /** Containers of tasks and groups. */
  readonly #known = new Set<string>();
  /** Exited containers that the engine could not remove yet. */
  readonly #leftovers = new Set<string>();

  constructor(options: ContainerDriverOptions, deps: ContainerDriverDeps) {
    const { gc } = options.plugin;
    this.name = options.name;
    this.#options = options;
    this.#deps = deps;
    this.#images = new Images(options.plugin, deps);
    this.#collector = new ImageCollector(
      { enabled: gc.image, delayMs: gc.imageDelayMs },
      { ...deps, isFetched: (id) => this.#images.isFetched(id) },
    );
    this.#prefetcher = new ImagePrefetcher({
      readSettings: options.readSettings,
      images: this.#images,
      collector: this.#collector,
      clock: deps.clock,
    });
    this.#starter = new ContainerStarter(deps);
    this.#cores = new ContainerCores(deps);
    this.#dangling = new DanglingContainers(gc.dangling, { ...deps, isKnown: (id) => this.#known.has(id) });
    this.groupNetworks = new EngineGroupNetworks(options.plugin, {
      ...deps,
      images: this.#images,
      collector: this.#collector,
      starter: this.#starter,
      known: this.#known,
      leftovers: this.#leftovers,
    });
    registerGaps(this, () => this.#findGaps());
  }

  async fingerprint({ id } = { id: '' }): Promise<Omit<DriverInfo, 'updateTimeMs'>> {
    const found = await this.#deps.health.check();
    if (found.healthy) void this.#cleanUp(id);
    return found;
  }

  async start(task: TaskStart): Promise<RunningTask> {
    const asked = this.#options.readSettings(task.config, task);
    const stateFile = this.#openStateFile(task);
    const found = task.before === undefined ? undefined : await this.#find(task, stateFile);
    if (found !== undefined) return found;
    await this.#deps.health.completeAbilities();
    const sharedCores = (task.surroundings?.cores ?? []).length === 0 ? this.#cores.shared : '';
    try {
      return await this.#launch(task, asked, stateFile);
    } catch (error) {
      if (!this.#cores.noteRefusal(sharedCores, error)) throw error;
      return this.#launch(task, asked, stateFile);
    }
  }

  prefetch(task: TaskPrefetch): Promise<void> {
    return this.#prefetcher.prefetch(task);
  }

  async recover(handle: Readonly<Record<string, unknown>>, task: TaskStart): Promise<RunningTask | undefined> {
    const { containerId, imageId, network } = decodeValue(HANDLE, handle);
    this.#images.keep(
      this.#options.readSettings(task.config, task).image,
      imageId,
      task.surroundings?.origin.namespace,
    );
    if (!(await waitForEngine(task, this.#deps))) {
      if (this.#options.plugin.gc.container) this.#leftovers.add(containerId);
      return undefined;
    }
    this.#openStateFile(task, containerId);
    return this.#resume(task, { containerId, name: containerName(task), imageId, network });
  }

  async find(task: TaskStart): Promise<RunningTask | undefined> {
    if (!(await waitForEngine(task, this.#deps))) return undefined;
    return this.#find(task, this.#openStateFile(task));
  }

  async clear(taskDir: string): Promise<void> {
    const record = this.#openStateFile({ taskFolder: taskDir }).read();
    if (record !== undefined && record.exit === undefined)
      await this.#deps.engine.remove(record.containerId || record.name);
  }

  shareCores(cores: readonly number[]): void {
    this.#cores.share(cores);
  }

  async #findGaps(): Promise<readonly IsolationGap[]> {
    const { health } = this.#deps;
    if (!health.isHealthy) return [];
    await health.completeAbilities();
    const { lacks } = health.abilities;
    return [
      ...(lacks.length > 0 ? gapsOf('ENGINE_WITHOUT_LIMITS', `${this.name} lacks ${lacks.join(', ')}`) : []),
      ...(health.lacksSeccomp ? gapsOf('ENGINE_WITHOUT_SECCOMP', this.name) : []),
      ...(this.#cores.isRefused ? gapsOf('CORES_SHARED', `${this.name} refuses to limit the cores of containers`) : []),
    ];
  }

  /** Cancels the driver's timers. Containers keep running. */
  close(): void {
    this.#collector.close();
  }

  #createStateFile({ taskFolder, onUnreadableRecord }: TaskLocation): ContainerStateFile {
    return new ContainerStateFile(taskFolder, this.name, onUnreadableRecord);
  }

  /**
   * Opens the state file of a task, and first migrates the records of earlier releases.
   * @param recoveredId - the ID of the container that is being recovered
   */
  #openStateFile(task: TaskLocation, recoveredId?: string): ContainerStateFile {
    const stateFile = this.#createStateFile(task);
    const knownIds = [recoveredId, task.before?.['containerId']];
    migrateContainerRecord({ taskDir: task.taskFolder, driver: this.name, knownIds }, stateFile);
    return stateFile;
  }

  async #launch(task: TaskStart, asked: TaskSettings, stateFile: ContainerStateFile): Promise<RunningTask> {
    const report = task.report ?? (() => undefined);
    const imageId = await this.#images.require({
      settings: asked,
      taskFolder: task.taskFolder,
      namespace: task.surroundings?.origin.namespace,
      report,
      signal: task.signal,
      isPrefetched: this.#prefetcher.take(task, asked),
    });
    // An image from an archive has no name that the job knows, and the pull of another namespace can move a name.
    const settings = asked.archive === '' && this.#images.isShared(asked.image) ? asked : { ...asked, image: imageId };
    await requireMounts(...seccompFiles(settings.securityOpt, task.taskFolder));
    const name = containerName(task);
    const sources = new MountSources({ taskFolder: task.taskFolder, canMount: task.surroundings?.canMount === true });
    this.#collector.use(imageId, name);
    try {
      const sharedCores = this.#cores.shared;
      const user = await this.#chooseUser(task, imageId);
      const request = this.#request({ ...task, user }, settings, { imageId, sharedCores, sources });
      stateFile.writeFiles(request.files);
      await sources.pin();
      stateFile.write({ containerId: '', name, imageId });
      const attempts = settings.containerExistsAttempts || this.#options.plugin.containerExistsAttempts;
      const containerId = await this.#starter.create({ name, body: request.body, attempts });
      stateFile.write({ containerId, name, imageId });
      this.#known.add(containerId);
      const logs = this.#logs(task, containerId, settings);
      try {
        const container = await this.#starter.start(containerId, name);
        const network = driverNetwork(container, request.network, settings);
        return this.#follow({ task, containerId, name, imageId, network, pid: container.pid }, logs, sharedCores);
      } catch (error) {
        this.#known.delete(containerId);
        await logs?.stop();
        throw error;
      }
    } catch (error) {
      this.#collector.release(imageId, name);
      throw error;
    } finally {
      // Removing the allocation tries again.
      await sources.release().catch(() => undefined);
    }
  }

  async #chooseUser({ user, takeGroupId }: TaskStart, imageId: string): Promise<string> {
    const { engine, health } = this.#deps;
    // A rootless engine has only a few group IDs, so its containers keep their group.
    if (takeGroupId === undefined || health.abilities.isRootless) return user;
    const [name] = (user || (await engine.imageUser(imageId))).split(':');
    const gid = await takeGroupId();
    return gid === undefined ? user : `${name || 0}:${gid}`;
  }

  /** Finds a container that was started, but not recorded, before the agent restarted. */
  async #find(task: TaskStart, stateFile: ContainerStateFile): Promise<RunningTask | undefined> {
    const record = stateFile.read();
    if (record === undefined || (record.containerId !== '' && record.containerId === task.before?.['containerId'])) {
      return undefined;
    }
    if (record.containerId !== '') return this.#resume(task, { ...record, network: undefined });
    const container = await this.#deps.engine.inspect(record.name);
    return container === undefined
      ? undefined
      : this.#resume(task, { ...record, containerId: container.id, network: undefined });
  }

  /** @returns `undefined` if the container has gone or was never started */
  async #resume(task: TaskStart, found: Omit<StartedTask, 'task' | 'exit' | 'pid'>): Promise<RunningTask | undefined> {
    const { engine } = this.#deps;
    const { containerId, imageId, name } = found;
    const record = this.#createStateFile(task).read();
    if (record?.exit !== undefined && record.containerId === containerId) {
      // The agent may have been killed before it removed the container.
      if (this.#options.plugin.gc.container) await this.#remove(containerId);
      return endedTask(containerId, record.exit);
    }
    // While the engine is unreachable, the container may still be running.
    const container = await engine.inspect(containerId).catch(() => 'unknown' as const);
    if (container === undefined) return undefined;
    if (container !== 'unknown' && container.status === 'created') {
      await engine.remove(containerId);
      return undefined;
    }
    this.#known.add(containerId);
    this.#collector.use(imageId, name);
    const settings = this.#options.readSettings(task.config, task);
    const network = container === 'unknown' ? found.network : (found.network ?? networkOf(container, task, settings));
    const hasEnded = container !== 'unknown' && !container.isRunning;
    const pid = container === 'unknown' ? 0 : container.pid;
    return this.#follow({ ...found, task, network, hasEnded, pid }, this.#logs(task, containerId, settings));
  }

  /** @param sharedCores - cores of the container, unless it has reserved some; empty if unknown */
  #follow(started: StartedTask, logs: ContainerLogs | undefined, sharedCores = ''): RunningTask {
    const { containerId, task } = started;
    if ((task.surroundings?.cores ?? []).length === 0) this.#cores.add(containerId, sharedCores);
    const onEnd = (exit: TaskExit): Promise<void> => this.#handleEnded(started, exit);
    const cgroup = findContainerPidsCgroup(containerId, started.pid);
    const forkWatch = watchRefusedForks(cgroup, { clock: this.#deps.clock, report: task.report });
    return new ContainerTask({ ...started, logs, forkWatch }, { ...this.#deps, exitOf: this.#options.exitOf, onEnd });
  }

  /** Records the exit before the container is removed, so that a crash of the agent now does not run the task again. */
  async #handleEnded({ task, containerId, name, imageId }: StartedTask, exit: TaskExit): Promise<void> {
    this.#known.delete(containerId);
    this.#cores.remove(containerId);
    const { gc } = this.#options.plugin;
    try {
      this.#createStateFile(task).write({ containerId, name, imageId, exit });
      if (gc.container) await this.#remove(containerId);
    } catch (error) {
      // Without a state file, only the container records its exit, so it is removed a little later.
      if (gc.container) this.#leftovers.add(containerId);
      this.#deps.logger.warn('failed to record container exit', {
        container_id: containerId,
        error: errorMessage(error),
      });
    }
    // The collector leaves an image alone while a container has it.
    this.#collector.release(imageId, name);
  }

  async #remove(containerId: string): Promise<void> {
    try {
      await this.#deps.engine.remove(containerId);
      this.#leftovers.delete(containerId);
    } catch (error) {
      this.#leftovers.add(containerId);
      this.#deps.logger.warn('failed to remove container', { container_id: containerId, error: errorMessage(error) });
    }
  }

  async #cleanUp(nodeId: string): Promise<void> {
    await this.#cores.align();
    for (const containerId of this.#leftovers) await this.#remove(containerId);
    await this.#dangling.check(nodeId);
  }

  #logs(task: TaskStart, containerId: string, settings: TaskSettings): ContainerLogs | undefined {
    if (task.logs.disabled || this.#options.plugin.disableLogCollection) return undefined;
    const stateFile = this.#createStateFile(task);
    const { allocId, taskName } = task;
    const saved = stateFile.readLogs(containerId);
    const logging = logConfig(settings, this.#options.plugin, this.#deps.health.abilities);
    const limit = { fileBytes: logFileBytes(logging), hasLimit: 'max-size' in logging.config };
    const logs = new ContainerLogs(
      { containerId, task, hasTerminal: settings.tty, ...limit, positions: saved },
      {
        ...this.#deps,
        logger: this.#deps.logger.with({ alloc_id: allocId, task: taskName }),
        save: (positions) => stateFile.updateLogs(containerId, positions),
      },
    );
    if (saved === undefined) stateFile.writeLogs(containerId, logs.positions);
    return logs;
  }

  /** @throws DRIVER_START_REFUSED */
  #request(
    task: TaskStart,
    settings: TaskSettings,
    {
      imageId,
      sharedCores,
      sources,
    }: { readonly imageId: string; readonly sharedCores: string; readonly sources: MountSources },
  ): ContainerRequest {
    const { health, logger } = this.#deps;
    const { surroundings } = task;
    if (surroundings === undefined)
      throw startRefused(`driver ${JSON.stringify(this.name)} needs the task's directories`);
    const processors = surroundings.processors ?? { cpuShares: 0, totalCores: 0 };
    const machine = { ...processors, ...health.abilities, sharedCores };
    try {
      const request = containerRequest({
        task,
        surroundings,
        settings,
        plugin: this.#options.plugin,
        machine,
        sources,
      });
      for (const problem of request.warnings) {
        logger.warn(problem, { alloc_id: task.allocId, task: task.taskName });
        task.report?.(problem);
      }
      return request;
    } catch (error) {
      const what = `image ${JSON.stringify(settings.image)} (${JSON.stringify(imageId)})`;
      throw startRefused(`Failed to create container configuration for ${what}: ${errorMessage(error)}`, error);
    }
  }
}

/** The network of a container that was started but not recorded. */
function networkOf(
  container: Container,
  { surroundings }: TaskStart,
  settings: TaskSettings,
): DriverNetwork | undefined {
  try {
    if (surroundings === undefined) return undefined;
    return driverNetwork(container, containerNetwork(settings, surroundings), settings);
  } catch {
    // The job has changed since.
    return undefined;
  }
}

/** A task whose exit was recorded before the agent restarted. */
const endedTask = (containerId: string, exit: TaskExit): RunningTask => ({
  handle: { containerId },
  hasEnded: true,
  exit: Promise.resolve(exit),
  signal: () => Promise.resolve(),
  stop: () => Promise.resolve(),
  usage: () => Promise.resolve({ memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] }),
  detach: () => Promise.resolve(),
});
