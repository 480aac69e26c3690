import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { constants, setPriority } from 'node:os';
import type { FleetRequest, FleetSettings, FleetShare, FleetStatus } from './fleet-messages.js';

/** A process that simulates a share of a fleet's nodes. */
export class FleetProcess {
  readonly #child: ChildProcess;
  readonly #waiting: ((status: FleetStatus) => void)[] = [];

  constructor(settings: FleetSettings & FleetShare) {
    this.#child = fork(new URL('fleet.main.js', import.meta.url), [JSON.stringify(settings)], {
      // With V8's four helpers in each of several processes, their garbage collection would take the cores from the servers.
      execArgv: [settings.processes === 1 ? '--max-semi-space-size=64' : '--v8-pool-size=1'],
    });
    this.#child.on('message', (status: FleetStatus) => this.#waiting.shift()?.(status));
  }

  lowerPriority(): void {
    if (this.#child.pid !== undefined) setPriority(this.#child.pid, constants.priority.PRIORITY_LOW);
  }

  send(request: FleetRequest): Promise<FleetStatus> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(resolve);
      this.#child.send(request, (error) => error !== null && reject(error));
    });
  }

  async stop(): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
  }
}
