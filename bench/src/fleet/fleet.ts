import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { constants, setPriority } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import type { FleetRequest, FleetSettings, FleetStatus } from './fleet-messages.js';

const POLL_MS = 200;
const TOGGLE_POLL_MS = 50;
/** A wait fails when the status has not changed for this long. */
const STALLED_MS = 120_000;

/** Simulated client nodes, in a process of their own. Each holds two connections. */
export class Fleet {
  readonly #child: ChildProcess;
  readonly #waiting: ((status: FleetStatus) => void)[] = [];
  #wanted: FleetRequest = { nodes: 0 };

  constructor(settings: FleetSettings) {
    this.#child = fork(new URL('fleet.main.js', import.meta.url), [JSON.stringify(settings)], {
      execArgv: ['--max-semi-space-size=64'],
    });
    this.#child.on('message', (status: FleetStatus) => this.#waiting.shift()?.(status));
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Real nodes do not compete with their servers for cores. If all cores are busy, heartbeats then come too late. */
  lowerPriority(): void {
    setPriority(this.pid, constants.priority.PRIORITY_LOW);
  }

  status(): Promise<FleetStatus> {
    return this.#send(this.#wanted);
  }

  /** Changes an allocation of a job from running to pending, or back, and waits until a server has stored that. */
  async toggle(jobId: string): Promise<void> {
    const before = await this.#send({ ...this.#wanted, toggledJob: jobId });
    await this.until(({ running }) => running !== before.running, TOGGLE_POLL_MS);
  }

  /** Nodes report their usage unless this turns it off. */
  async reportUsage(isOn: boolean): Promise<void> {
    this.#wanted = { ...this.#wanted, isReportingUsage: isOn };
    await this.status();
  }

  /** Adds nodes until there are this many, and waits until all are ready. */
  async growTo(nodes: number, introToken?: string): Promise<void> {
    this.#wanted = { ...this.#wanted, nodes, introToken };
    await this.until(({ ready, watching }) => Math.min(ready, watching) >= nodes);
  }

  async until(isReached: (status: FleetStatus) => boolean, pollMs: number = POLL_MS): Promise<FleetStatus> {
    let [progress, progressMs] = ['', 0];
    for (; ; await pause(pollMs)) {
      const status = await this.status();
      if (isReached(status)) return status;
      const now = [status.ready, status.watching, status.running, status.ended, ...status.byServer].join();
      if (now !== progress) [progress, progressMs] = [now, performance.now()];
      if (performance.now() - progressMs > STALLED_MS) throw new Error(`the fleet stalled: ${JSON.stringify(status)}`);
    }
  }

  async stop(): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
  }

  #send(request: FleetRequest): Promise<FleetStatus> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(resolve);
      this.#child.send(request, (error) => error !== null && reject(error));
    });
  }
}
