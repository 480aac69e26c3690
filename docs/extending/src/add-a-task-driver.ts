import {
  Clock,
  ContainerModule,
  provide,
  TaskDriver,
  type RunningTask,
  type TaskExit,
  type TaskStart,
} from '@steppe/extension';
import * as v from 'valibot';

const SETTINGS = v.strictObject({ ms: v.pipe(v.number(), v.minValue(0)) });
const DONE: TaskExit = { exitCode: 0, signal: 0, oomKilled: false, reason: '' };
const STOPPED: TaskExit = { ...DONE, signal: 15 };

/** The driver `timer`, whose tasks wait for `ms` milliseconds. */
export class TimerDriver implements TaskDriver {
  readonly name = 'timer';
  readonly configSchema = SETTINGS;
  readonly #clock: Clock;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  async fingerprint() {
    return { attributes: {}, detected: true, healthy: true, healthDescription: 'Healthy' };
  }

  async start({ config }: TaskStart): Promise<RunningTask> {
    const { ms } = v.parse(SETTINGS, config);
    const { promise: exit, resolve: end } = deferred<TaskExit>();
    const timer = this.#clock.setTimer(ms, () => end(DONE));
    const stop = async (): Promise<void> => {
      timer.cancel();
      end(STOPPED);
    };
    const usage = async () => ({ memoryBytes: 0, userMs: 0, systemMs: 0, pids: [] });
    return { handle: {}, exit, stop, usage, signal: async () => undefined, detach: async () => timer.cancel() };
  }

  /** Timers do not survive the agent, so the task starts again. */
  async recover(): Promise<undefined> {
    return undefined;
  }
}

function deferred<T>(): { readonly promise: Promise<T>; readonly resolve: (value: T) => void } {
  let resolve: (value: T) => void = () => undefined;
  const promise = new Promise<T>((done) => {
    resolve = done;
  });
  return { promise, resolve };
}

export const timerModule = new ContainerModule(({ bind }) => {
  provide(bind(TaskDriver), { clock: Clock }, (deps) => new TimerDriver(deps));
});
