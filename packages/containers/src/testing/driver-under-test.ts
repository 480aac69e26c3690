import type { RunningTask, TaskStart } from '@steppe/client';
import { createTempDirectory, RecordingLogger, SimClock } from '@steppe/testing';
import type { ContainerDriver } from '../container-driver.js';
import { dockerDriver } from '../docker-driver.js';
import { podmanDriver } from '../podman/podman-driver.js';
import { configOfOptions } from '../settings/client-options.js';
import { exampleTask } from './example-task.js';
import { FakeEngine } from './fake-engine.js';

/** A container driver with an engine, a clock and a directory of its own. */
export class DriverUnderTest {
  readonly directory = createTempDirectory();
  readonly engine = new FakeEngine();
  readonly clock = new SimClock();
  readonly logger = new RecordingLogger();
  /** Task events that the driver has reported. */
  readonly events: string[] = [];
  readonly #running: RunningTask[] = [];
  #driver: ContainerDriver | undefined;

  get driver(): ContainerDriver {
    if (this.#driver === undefined) throw new Error('configure() has not been called');
    return this.#driver;
  }

  /**
   * Shares the engine's images, unless `config` has the key `shared_images`.
   * @param name - `options` for the driver `docker` with `client.options` instead of a `plugin` block
   */
  async configure(name: string, config: Readonly<Record<string, unknown>> = {}): Promise<this> {
    const { endpoint } = this.engine.endpoint === '' ? await this.engine.start() : this.engine;
    const deps = { clock: this.clock, logger: this.logger };
    const all =
      name === 'options'
        ? configOfOptions({ 'docker.endpoint': endpoint, ...config })
        : { [name === 'podman' ? 'socket_path' : 'endpoint']: endpoint, ...config };
    this.#driver = (name === 'podman' ? podmanDriver : dockerDriver)(
      { config: { shared_images: ['*'], ...all }, environment: {}, stateFolder: this.directory },
      deps,
    );
    return this;
  }

  task(config: object = {}, surroundings: object = {}): TaskStart {
    const task = exampleTask(this.directory, config, { report: (event) => void this.events.push(event) });
    return task.surroundings === undefined
      ? task
      : { ...task, surroundings: { ...task.surroundings, ...surroundings } };
  }

  async start(config: object = {}, surroundings: object = {}): Promise<RunningTask> {
    const running = await this.driver.start(this.task(config, surroundings));
    this.#running.push(running);
    return running;
  }

  /** The requests that the engine has received, by the start of their method and path. */
  requests(start: string): FakeEngine['calls'] {
    return this.engine.calls.filter(({ call }) => call.startsWith(start));
  }

  async close(): Promise<void> {
    await Promise.all(this.#running.map((running) => running.detach()));
    this.#driver?.close();
    await this.engine.stop();
  }
}
