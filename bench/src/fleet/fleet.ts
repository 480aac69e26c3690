import { setTimeout as pause } from 'node:timers/promises';
import type { FleetRequest, FleetSettings, FleetStatus } from './fleet-messages.js';
import { FleetProcess } from './fleet-process.js';

const POLL_MS = 200;
const TOGGLE_POLL_MS = 50;
/** A wait fails when the status has not changed for this long. */
const STALLED_MS = 120_000;

/** Simulated client nodes, in processes of their own. Each holds two connections. */
export class Fleet {
  readonly #processes: readonly FleetProcess[];
  #wanted: FleetRequest = { nodes: 0 };

  constructor(settings: FleetSettings, processes = 1) {
    this.#processes = Array.from(
      { length: processes },
      (_, position) => new FleetProcess({ ...settings, position, processes }),
    );
  }

  /** Real nodes do not compete with their servers for cores. If all cores are busy, heartbeats then come too late. */
  lowerPriority(): void {
    for (const each of this.#processes) each.lowerPriority();
  }

  status(): Promise<FleetStatus> {
    return this.#send(this.#wanted);
  }

  /** In each process, changes an allocation of a job from running to pending, or back, and waits until a server has stored that. */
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
    await Promise.all(this.#processes.map((each) => each.stop()));
  }

  async #send(request: FleetRequest): Promise<FleetStatus> {
    return (await Promise.all(this.#processes.map((each) => each.send(request)))).reduce((a, b) => addUp(a, b));
  }
}

const addUp = (a: FleetStatus, b: FleetStatus): FleetStatus => ({
  ready: a.ready + b.ready,
  watching: a.watching + b.watching,
  running: a.running + b.running,
  ended: a.ended + b.ended,
  byServer: a.byServer.map((count, at) => count + (b.byServer[at] ?? 0)),
  warnings: Object.fromEntries(
    Object.keys({ ...a.warnings, ...b.warnings }).map((text) => [
      text,
      (a.warnings[text] ?? 0) + (b.warnings[text] ?? 0),
    ]),
  ),
});
