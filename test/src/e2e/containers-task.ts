import { expect } from '@jest/globals';
import type { RunningTask, TaskStart } from '@steppe/client';
import { recordsDirectory } from '@steppe/client/files';
import type { ContainerDriver } from '@steppe/containers';
import { dockerDriver } from '@steppe/containers/internal';
import { TASK_RESOURCES_WIRE } from '@steppe/domain';
import { SystemClock } from '@steppe/runtime';
import { eventually, RecordingLogger, type ContainerEngine } from '@steppe/testing';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A shell script in a container of a real engine, run by the `docker` driver without an agent. */
export class ScriptTask {
  readonly logger = new RecordingLogger();
  readonly events: string[] = [];
  readonly task: TaskStart;
  readonly #endpoint: string;

  /** @param script - may call `await NAME` to wait for {@link ScriptTask.allow} */
  constructor({ endpoint, directory, image }: ContainerEngine, script: string, config: object = {}, cpu = 100) {
    const allocId = randomUUID();
    const allocation = join(directory, 'allocs', allocId);
    const [shared, taskDirectory] = [join(allocation, 'alloc'), join(allocation, 'main')];
    const directories = {
      allocation,
      shared,
      local: join(taskDirectory, 'local'),
      secrets: join(taskDirectory, 'secrets'),
    };
    for (const path of [join(shared, 'logs'), directories.local, directories.secrets])
      mkdirSync(path, { recursive: true });
    const waiting = 'await() { until [ -e /local/$1 ]; do sleep 0.1; done; }';
    const job = { namespace: 'default', jobId: 'j', jobName: 'j', parentJobId: '', group: 'g' };
    this.#endpoint = endpoint;
    this.task = {
      allocId,
      taskName: 'main',
      config: { image, network_mode: 'none', command: 'sh', args: ['-c', `${waiting}; ${script}`], ...config },
      env: {},
      user: '',
      resources: { ...TASK_RESOURCES_WIRE.empty, cpu, memoryMb: 32 },
      taskFolder: taskDirectory,
      logFolder: join(shared, 'logs'),
      logs: { maxFiles: 2, maxFileSizeMb: 10, disabled: false },
      surroundings: {
        folders: directories,
        origin: { ...job, nodeId: 'n', nodeName: 'n' },
        ports: [],
        mounts: [],
        cores: [],
        processors: { cpuShares: 4_000, totalCores: 2 },
      },
      report: (event) => void this.events.push(event),
    };
  }

  get outputFile(): string {
    return join(this.task.logFolder, 'main.stdout.0');
  }

  get output(): string {
    return readFileSync(this.outputFile, 'utf8');
  }

  get positionsFile(): string {
    return join(recordsDirectory(this.task.taskFolder), 'docker-logs.json');
  }

  allow(name: string): void {
    writeFileSync(join(this.task.taskFolder, 'local', name), '');
  }

  /** A driver as a newly started agent has it. */
  newDriver(config: object = {}, environment: Readonly<Record<string, string>> = {}): ContainerDriver {
    const settings = {
      config: { endpoint: this.#endpoint, shared_images: ['*'], gc: { image: false }, ...config },
      environment,
    };
    return dockerDriver(settings, { clock: new SystemClock(), logger: this.logger });
  }

  /** A new driver, once it is healthy. */
  async driver(...settings: Parameters<ScriptTask['newDriver']>): Promise<ContainerDriver> {
    const driver = this.newDriver(...settings);
    await eventually(async () => expect((await driver.fingerprint()).healthDescription).toBe('Healthy'));
    return driver;
  }

  async start(config: object = {}): Promise<RunningTask> {
    return (await this.driver(config)).start(this.task);
  }

  async recover({ handle }: RunningTask): Promise<RunningTask> {
    const found = await (await this.driver()).recover(handle, this.task);
    if (found === undefined) throw new Error('the container has gone');
    return found;
  }
}
