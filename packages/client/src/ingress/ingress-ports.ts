import { isIngress, staticPortsOf } from '@steppe/domain/internal';
import type { Clock, Logger } from '@steppe/runtime';
import { Duty, raceDeadline, replaceFile, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { randomInt } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { AllocRunner } from '../alloc/alloc-runner.js';
import type { RunningTask, TaskStart } from '../drivers/task-driver.js';
import { readText } from '../host/text-reader.js';
import { loadBindFilter, readCgroupId } from './bind-filter-loader.js';
import type { Pass } from './bind-filter.js';
import { evictHolders } from './evict-holders.js';
import { listProcesses, portsOf, runsIngress } from './ingress-allocations.js';
import { NO_PORT_RECORD, readPortRecord, type PortRecord } from './port-record.js';
import { reserveSourcePorts } from './source-ports.js';

interface IngressPortsDeps {
  readonly nodeId: string;
  /** `undefined` if no later agent takes over the tasks. */
  readonly file: string | undefined;
  readonly runners: () => readonly AllocRunner[];
  readonly clock: Clock;
  readonly logger: Logger;
}

const INTERVAL_MS = 20_000;
/** After this time, a task has entered its cgroup. */
const SETTLE_MS = 10_000;
const SEARCH_TIMEOUT_MS = 10_000;
/** Above the usual IDs. Docker accepts none from 2³¹ on. */
const GIDS = [2 ** 28, 2 ** 31] as const;

/**
 * Keeps the ports of the ingress from all other processes, with a filter in the kernel. Each start of one of its tasks
 * gets a pass. Where a task cannot have one, the filter goes, because the ingress must always be able to start.
 */
export class IngressPorts {
  readonly #deps: IngressPortsDeps;
  readonly #queue = new SerialQueue();
  readonly #duty: Duty;
  /** When the latest start of each task has ended, in monotonic milliseconds; infinite while it lasts. */
  readonly #startedMs = new Map<string, number>();
  #record = NO_PORT_RECORD;
  #stored = NO_PORT_RECORD;
  /** Whether the ingress belongs on this node, even without an allocation. Only the servers can deny it. */
  #isExpected = true;
  #phase: 'restoring' | 'running' | 'stopped' = 'restoring';
  #isReviewing = false;
  #problem: string | undefined;

  constructor(deps: IngressPortsDeps) {
    this.#deps = deps;
    const every = { intervalMs: INTERVAL_MS, delayMs: INTERVAL_MS };
    this.#duty = new Duty({ ...every, task: 'guard the ports of the ingress', round: () => this.#review() }, deps);
  }

  /** Why other tasks can take the ports; `undefined` if they cannot, or if the node has no ingress. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** After a reboot, the filter must be back before the first task. */
  async load(): Promise<void> {
    const { file } = this.#deps;
    if (file !== undefined) this.#record = this.#stored = await readPortRecord(file);
    if (this.#record.ports.length > 0) await this.#apply();
  }

  /** Called when all allocations have been restored. */
  follow(): void {
    if (this.#phase === 'restoring') this.#phase = 'running';
    this.update();
  }

  /** Follows the allocations. @param isExpected - what the servers say; default: as before */
  update(isExpected = this.#isExpected): void {
    this.#isExpected = isExpected;
    if (this.#phase === 'running' && this.#followAllocations()) void this.#apply();
  }

  /** Starts any task, once the filter is up to date. */
  start(task: TaskStart, start: (task: TaskStart) => Promise<RunningTask>): Promise<RunningTask> {
    const { namespace = '', jobId = '' } = task.surroundings?.origin ?? {};
    if (isIngress(namespace, jobId)) return this.#startWithPass(task, start);
    return this.#queue.isBusy ? this.#queue.waitUntilDrained().then(() => start(task)) : start(task);
  }

  /** @param options - `release`: also frees the ports */
  async stop({ release }: { readonly release: boolean }): Promise<void> {
    const isRestored = this.#phase === 'running';
    this.#phase = 'stopped';
    await this.#duty.stop();
    if (release && this.#record.ports.length > 0) {
      this.#record = { ...NO_PORT_RECORD, reserved: this.#record.reserved };
      void this.#apply();
    }
    await this.#queue.waitUntilDrained();
    // A drained node has nobody to refuse.
    if (isRestored && this.#record.ports.length > 0 && this.#deps.runners().every(({ isTerminal }) => isTerminal))
      await loadBindFilter(this.#deps.nodeId, { ports: [], passes: [] }).catch(() => undefined);
  }

  async #startWithPass(task: TaskStart, start: (task: TaskStart) => Promise<RunningTask>): Promise<RunningTask> {
    const { clock } = this.#deps;
    const name = task.taskName;
    let isAsked = false;
    const takeGroupId = async (): Promise<number | undefined> => {
      isAsked = true;
      const gid = randomInt(...GIDS);
      this.#followAllocations();
      const failure = await this.#setPass(name, { gid });
      // The previous filter would refuse this task.
      await (failure === undefined ? this.#evict() : this.#setPass(name, failure));
      return failure === undefined ? gid : undefined;
    };
    this.#startedMs.set(name, Number.POSITIVE_INFINITY);
    try {
      const running = await start({ ...task, takeGroupId });
      // A driver also returns a run that the previous agent has started.
      if (!isAsked && !(await hasGroup(running, this.#record.passes[name])))
        await this.#setPass(name, `the driver or the container engine of its task ${name} cannot set the group ID`);
      return running;
    } finally {
      this.#startedMs.set(name, clock.monotonic());
    }
  }

  #setPass(name: string, pass: PortRecord['passes'][string]): Promise<string | undefined> {
    this.#record = { ...this.#record, passes: { ...this.#record.passes, [name]: pass } };
    return this.#apply();
  }

  get #live(): readonly AllocRunner[] {
    return this.#deps.runners().filter((runner) => runsIngress(runner) && !runner.isTerminal);
  }

  /** @returns whether the record has changed */
  #followAllocations(): boolean {
    const [live, before] = [this.#live, this.#record];
    if (live.length > 0) {
      const groups = live.flatMap(({ group }) => group ?? []);
      const names = new Set(groups.flatMap(({ tasks }) => tasks.map(({ name }) => name)));
      this.#record = {
        ...before,
        ports: [...new Set(live.flatMap(portsOf))],
        staticPorts: [...new Set(groups.flatMap(staticPortsOf))],
        passes: Object.fromEntries(Object.entries(before.passes).filter(([name]) => names.has(name))),
      };
    } else if (this.#phase === 'running') {
      this.#record = this.#isExpected
        ? { ...before, ports: before.staticPorts }
        : { ...NO_PORT_RECORD, reserved: before.reserved };
    }
    return !isDeepStrictEqual(this.#record, before);
  }

  /** Renews the filter, and binds each pass to the cgroups of its task: a container can try one group ID after another. */
  async #review(): Promise<void> {
    const { clock } = this.#deps;
    const tasks = this.#live.flatMap(({ taskRunners }) => taskRunners);
    for (const [name, pass] of Object.entries(this.#record.passes)) {
      if (typeof pass === 'string' || clock.monotonic() - (this.#startedMs.get(name) ?? -SETTLE_MS) < SETTLE_MS)
        continue;
      const own = tasks.filter((task) => task.name === name && task.running !== undefined);
      const pids = await raceDeadline({ clock, timeoutMs: SEARCH_TIMEOUT_MS }, () =>
        Promise.all(own.map(({ running }) => listProcesses(running))),
      ).catch(() => []);
      const cgroups = [...new Set(await Promise.all(pids.flat().map(readCgroupId)))].filter((id) => id !== undefined);
      if ((own.length > 0 && cgroups.length === 0) || this.#record.passes[name] !== pass) continue;
      this.#record = { ...this.#record, passes: { ...this.#record.passes, [name]: { ...pass, cgroups } } };
    }
    await this.#apply();
  }

  async #evict(): Promise<void> {
    const { clock, logger, runners } = this.#deps;
    await raceDeadline({ clock, timeoutMs: SEARCH_TIMEOUT_MS }, (signal) =>
      evictHolders(this.#record.ports, runners(), signal),
    ).catch((error: unknown) =>
      logger.warn('failed to find the tasks on the ports of the ingress', { error: errorMessage(error) }),
    );
  }

  /** Makes the kernel and the file agree with the record. Never rejects. @returns why the kernel does not */
  #apply(): Promise<string | undefined> {
    return this.#queue.run(async () => {
      const { nodeId, logger } = this.#deps;
      const { ports, passes } = this.#record;
      const lack = Object.values(passes).find((pass) => typeof pass === 'string');
      const rules = {
        ports: lack === undefined ? ports : [],
        passes: Object.values(passes).filter((pass) => typeof pass !== 'string'),
      };
      const failure = await loadBindFilter(nodeId, rules).then(() => undefined, errorMessage);
      const unreserved = await this.#reserve(failure === undefined ? ports : []).then(() => undefined, errorMessage);
      const problem = ports.length === 0 ? undefined : (lack ?? failure ?? unreserved);
      if (problem !== undefined && problem !== this.#problem)
        logger.warn('other tasks can take the ports of the ingress while it restarts', { cause: problem });
      this.#problem = problem;
      await this.#store();
      if (ports.length === 0) void this.#duty.stop();
      else if (this.#phase !== 'stopped' && !this.#isReviewing) this.#duty.start();
      this.#isReviewing = ports.length > 0;
      return failure;
    });
  }

  async #reserve(ports: readonly number[]): Promise<void> {
    const reserved = [...(await reserveSourcePorts(ports, this.#record.reserved))];
    this.#record = { ...this.#record, reserved };
  }

  async #store(): Promise<void> {
    const { file, logger } = this.#deps;
    const record = this.#record;
    if (file === undefined || isDeepStrictEqual(record, this.#stored)) return;
    try {
      await replaceFile(file, JSON.stringify(record), { mode: 0o600 });
      this.#stored = record;
    } catch (error) {
      logger.warn('failed to record the ports of the ingress', { error: errorMessage(error) });
    }
  }
}

async function hasGroup(running: RunningTask, pass: Pass | string | undefined): Promise<boolean> {
  if (typeof pass !== 'object') return false;
  const pids = await listProcesses(running).catch(() => []);
  const reports = await Promise.all(pids.map((pid) => readText(`/proc/${pid}/status`).catch(() => '')));
  return reports.some((status) => status.includes(`\nGid:\t${pass.gid}\t`));
}
