import { TASK_STATE_WIRE, type Allocation, type TaskGroup, type TaskState } from '@steppe/domain';
import { wasSetUp, type DiskDemand, type EphemeralDisk, type Predecessor } from '@steppe/domain/internal';
import { Deferred, silentLogger, type Clock } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EphemeralDisks } from '../alloc-fs/disk/ephemeral-disks.js';
import { DiskAllocDirs } from '../alloc-fs/alloc-dirs.js';
import { TASK_EVENTS, type UntimedEvent } from '../task-events.js';
import type { DiskServers } from '../servers/disk-link.js';
import { Handovers } from '../handover/handovers.js';
import type { LocalAllocation } from '../handover/local-allocation.js';
import { allocId, exampleAlloc, exampleTask } from './example-alloc.js';
import { FixedRandom } from './fixed-random.js';

const TASKS = ['web', 'db'];

/** An allocation without tasks, on whose state its node and the servers agree. */
export class ModelAllocation implements LocalAllocation {
  readonly id: string;
  readonly assigned: { readonly allocation: Allocation };
  readonly group: TaskGroup | undefined;
  readonly events: UntimedEvent[] = [];
  isTerminal = false;
  isEnding = false;
  readonly #ended = new Deferred<void>();
  readonly ended = this.#ended.promise;

  constructor(id: string, allocation: Partial<Allocation>, ephemeralDisk: EphemeralDisk) {
    const tasks = TASKS.map((name) => exampleTask(name));
    const assigned = exampleAlloc({ id, tasks, allocation, group: { ephemeralDisk } });
    this.id = id;
    this.assigned = assigned;
    this.group = assigned.job.taskGroups[0];
  }

  get node(): string {
    return this.assigned.allocation.nodeId;
  }

  get report(): { readonly taskStates: Readonly<Record<string, TaskState>> } {
    const events = this.events.map((event) => ({ ...event, timeMs: 0 }));
    return { taskStates: { web: { ...TASK_STATE_WIRE.empty, events } } };
  }

  end(): void {
    this.isTerminal = true;
    this.isEnding = true;
    this.#ended.resolve();
  }
}

/** Nodes with real directories that hand one disk along a chain of allocations, and the servers between them. */
export class HandoverCluster {
  readonly chain: ModelAllocation[] = [];
  /** Ids of allocations that their nodes have no record of. */
  readonly unknown = new Set<string>();
  readonly down = new Set<string>();
  isSuspended = false;
  demands: Record<string, DiskDemand> = {};
  /** Replaces calls to the servers. */
  faults: Partial<DiskServers> = {};
  readonly #base: string;
  readonly #clock: Clock;
  readonly #agents = new Map<string, Handovers>();

  constructor(base: string, clock: Clock) {
    this.#base = base;
    this.#clock = clock;
  }

  readonly servers: DiskServers = {
    predecessors: async ({ allocId: id, maxWaitMs }, signal) => {
      const before = this.chain.slice(0, this.chain.indexOf(this.#get(id))).toReversed();
      const reachable = before.filter(({ node }) => !this.down.has(node));
      if (maxWaitMs > 0) await abortable(Promise.all(reachable.map(({ ended }) => ended)), signal);
      return before.map((each): Predecessor => {
        const isReachable = reachable.includes(each);
        const where = { id: each.id, nodeId: each.node, nodeName: each.node, isReachable };
        return { ...where, isRunning: isReachable && !each.isTerminal, wasSetUp: wasSetUp(each.report) };
      });
    },
    read: ({ predecessorId }) => {
      const source = this.#get(predecessorId);
      return this.agent(source.node).upload({ allocId: source.id, tasks: TASKS, wasSetUp: wasSetUp(source.report) });
    },
    demands: async () => this.demands,
  };

  /** Places the replacement of the last allocation. */
  place(
    nodeId: string,
    disk: Partial<EphemeralDisk> = { migrate: true },
    previous = this.chain.at(-1),
  ): ModelAllocation {
    const allocation = { nodeId, nodeName: nodeId, previousAllocation: previous?.id ?? '' };
    const ephemeralDisk = { sticky: false, migrate: false, sizeMb: 300, ...disk };
    this.chain.push(new ModelAllocation(allocId(this.chain.length + 1), allocation, ephemeralDisk));
    return this.chain.at(-1) as ModelAllocation;
  }

  /** Runs an allocation again that has ended, as after a restore. */
  revive({ id, assigned, group }: ModelAllocation): ModelAllocation {
    const revived = new ModelAllocation(id, assigned.allocation, group?.ephemeralDisk as EphemeralDisk);
    this.chain[this.chain.indexOf(this.#get(id))] = revived;
    return revived;
  }

  agent(node: string): Handovers {
    const calls = (): DiskServers => ({ ...this.servers, ...this.faults });
    const agent =
      this.#agents.get(node) ??
      new Handovers({
        local: (id) => this.chain.find((each) => each.id === id && each.node === node && !this.unknown.has(id)),
        disks: new EphemeralDisks(join(this.#base, node), async () => undefined),
        servers: {
          predecessors: (query, signal) => calls().predecessors(query, signal),
          read: (query, signal) => calls().read(query, signal),
          demands: (query, signal) => calls().demands(query, signal),
        },
        isSuspended: () => this.isSuspended,
        onRelease: () => undefined,
        clock: this.#clock,
        random: new FixedRandom(0),
        logger: silentLogger,
      });
    this.#agents.set(node, agent);
    return agent;
  }

  /** Forgets all that the node's agent has in memory. */
  restart(node: string): void {
    this.#agents.get(node)?.stop();
    this.#agents.delete(node);
  }

  directories(node: string): DiskAllocDirs {
    return new DiskAllocDirs(join(this.#base, node));
  }

  /** Takes the steps of a runner up to the start of its tasks. */
  async setUp(allocation: ModelAllocation, signal: AbortSignal = new AbortController().signal): Promise<void> {
    const note = (event: UntimedEvent): void => void allocation.events.push(event);
    const options = { confirmed: Promise.resolve(), capacity: undefined, note, signal };
    await this.agent(allocation.node).receive(allocation, options);
    if (!wasSetUp(allocation.report)) note(TASK_EVENTS.setup());
    await this.make(allocation);
    this.directories(allocation.node).disks.install(allocation.id, TASKS);
  }

  make({ node, id }: ModelAllocation): Promise<void> {
    return this.directories(node).make(id, TASKS);
  }

  write(allocation: ModelAllocation, text: string): void {
    for (const file of this.#files(allocation)) writeFileSync(file, text);
  }

  /** The text in each part of the disk; empty where there is none. */
  read(allocation: ModelAllocation): readonly string[] {
    return this.#files(allocation).map((file) => readFileSync(file, { encoding: 'utf8', flag: 'a+' }));
  }

  #files({ node, id }: ModelAllocation): readonly string[] {
    const parts = [join('alloc', 'data'), ...TASKS.map((task) => join(task, 'local'))];
    return parts.map((part) => join(this.#base, node, id, part, 'counter'));
  }

  #get(id: string): ModelAllocation {
    return this.chain.find((each) => each.id === id) as ModelAllocation;
  }
}
