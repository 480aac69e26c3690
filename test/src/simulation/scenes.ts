// Short runs of steps that aim at moments which chance alone would rarely hit.
import type { Step } from './history.js';
import { isBatch, isOnEveryNode, type JobFile } from './job-file.js';

interface Stage {
  readonly job: string;
  readonly file: JobFile;
  readonly node: string;
  readonly other: string;
  readonly release: number;
  readonly pick: <const T>(choices: readonly T[]) => T;
}

export interface Scene {
  /** The features of the seed that it uses. */
  readonly needs: readonly string[];
  readonly suits: (file: JobFile) => boolean;
  readonly steps: (stage: Stage) => readonly Step[];
}

const wait = (seconds: number): Step => ({ do: 'wait', seconds });
const hasCanaries = (file: JobFile): boolean => file.canary !== undefined && !isOnEveryNode(file);

const mishaps = (job: string, node: string, nth: number): readonly Step[] => [
  { do: 'crash', job, nth },
  { do: 'stop-allocation', job, nth },
  { do: 'drain', node, deadline: nth === 0 ? -1 : 60 },
  { do: 'disconnect', node },
];

const startWork = ({ job, file, release }: Stage, work: number): readonly Step[] => [
  { do: 'run', job, with: { release, work, behavior: 'works' } },
  ...(file.launch === undefined ? [] : [{ do: 'launch', job } as const]),
  wait(60),
];

export const SCENES: readonly Scene[] = [
  // Work succeeds while a drain stops it: before the plan, before its commit, or before the node hears of it.
  {
    needs: ['drains'],
    suits: isBatch,
    steps: (stage) => [
      ...startWork(stage, 2_000),
      { do: 'drain', node: stage.node, deadline: -1 },
      wait(stage.pick([0, 0.01, 0.03, 0.3, 1])),
      ...Array.from({ length: 4 }, (): Step => ({ do: 'finish', job: stage.job, nth: 0 })),
    ],
  },
  // A node becomes available after a sysbatch job has finished, and then another one is lost.
  {
    needs: ['lost-nodes'],
    suits: ({ type }) => type === 'sysbatch',
    steps: (stage) => [
      { do: 'disable', node: stage.other },
      ...startWork(stage, 5),
      { do: 'enable', node: stage.other },
      { do: 'disconnect', node: stage.node },
    ],
  },
  // Work waits for room when a node returns.
  {
    needs: ['system', 'scarcity', 'drains'],
    suits: (file) => !isOnEveryNode(file),
    steps: ({ job, node }) => [
      { do: 'drain', node, deadline: -1 },
      { do: 'run', job, with: { count: 8 } },
      wait(60),
      { do: 'enable', node },
    ],
  },
  // A canary comes with a lower count.
  {
    needs: ['scaling'],
    suits: hasCanaries,
    steps: ({ job, release, pick }) => [
      { do: 'run', job, with: { release, count: pick([1, 2]), behavior: pick(['works', 'crashes']) } },
    ],
  },
  // A canary loses its node, or crashes, before it is promoted.
  {
    needs: ['lost-nodes'],
    suits: hasCanaries,
    steps: ({ job, node, release, pick }) => [
      { do: 'run', job, with: { release, behavior: 'works', autoPromote: false } },
      wait(pick([2, 15])),
      pick<Step>([
        { do: 'disconnect', node },
        { do: 'disconnect', node },
        { do: 'crash', job, nth: pick([0, 1]) },
      ]),
      wait(90),
    ],
  },
  // Canaries fail, leave or become fewer just before a promotion.
  {
    needs: ['canaries'],
    suits: (file) => !isBatch(file),
    steps: ({ job, file, node, release, pick }) => [
      {
        do: 'run',
        job,
        with: { release, behavior: 'works', canary: isOnEveryNode(file) ? 60 : 2, autoPromote: false, maxParallel: 2 },
      },
      wait(15),
      pick<Step>([
        ...mishaps(job, node, pick([0, 1, 2])),
        { do: 'pause', job },
        { do: 'run', job, with: { killTimeout: 4, canary: 1 } },
      ]),
      wait(pick([0.3, 2, 60])),
      { do: 'promote', job },
      wait(pick([0, 2])),
      pick<Step>([{ do: 'resume', job }, ...mishaps(job, node, 0)]),
    ],
  },
  // Something happens to an allocation while its node is disconnected.
  {
    needs: ['disconnect'],
    suits: ({ disconnect }) => disconnect !== undefined,
    steps: ({ job, node, other, release, pick }) => [
      wait(20),
      { do: 'disconnect', node },
      wait(pick([15, 45, 90, 90])),
      pick<Step>([
        ...mishaps(job, pick([node, node, other]), pick([0, 1])),
        wait(30),
        { do: 'run', job, with: pick([{ release }, { killTimeout: 4 }]) },
        { do: 'finish', job, nth: 0 },
      ]),
      wait(pick([2, 60, 1_500])),
      { do: 'reconnect', node },
      wait(30),
    ],
  },
  // An urgent job needs the room or the port of others, whose priorities are around its threshold.
  {
    needs: ['priorities'],
    suits: () => true,
    steps: ({ node, pick }) => {
      const demand = (): JobFile => pick([{ memory: 300 }, { memory: 500 }, { cores: 1 }, { port: 'static' }]);
      return [
        { do: 'configure', node, with: { rack: 'r3', memory: 1_200 } },
        ...['x', 'y'].map(
          (job): Step => ({
            do: 'run',
            job,
            with: { rack: 'r3', count: pick([1, 2]), priority: pick([30, 50, 50, 51]), ...demand() },
          }),
        ),
        wait(20),
        { do: pick(['delay-plan', 'delay-commit']) },
        {
          do: 'run',
          job: 'z',
          with: {
            rack: 'r3',
            priority: 60,
            ...pick([{ memory: 700 }, { memory: 1_000 }, { cores: 3 }, { port: 'static' }]),
          },
        },
        pick<Step>([wait(5), wait(5), { do: 'stop', job: 'x' }, { do: 'crash', job: 'y', nth: 0 }]),
      ];
    },
  },
  // A node changes, or fills up, between the plan of an update and its commit.
  {
    needs: ['races'],
    suits: (file) => !isBatch(file),
    steps: ({ job, node, release, pick }) => [
      wait(30),
      { do: 'delay-plan' },
      { do: 'run', job, with: pick([{ release, canary: 0 }, { killTimeout: 4 }]) },
      wait(0.1),
      pick<Step>([
        ...mishaps(job, node, 0),
        { do: 'disable', node },
        { do: 'configure', node, with: { memory: 300 } },
        { do: pick(['stop', 'purge', 'fail']), job },
      ]),
      { do: 'resubmit', job },
    ],
  },
  // A new version of a system job needs what only some nodes have, or fails.
  {
    needs: ['system'],
    suits: ({ type }) => type === 'system',
    steps: ({ job, node, other, release, pick }) => [
      { do: 'configure', node, with: { exec: pick(['healthy', 'healthy', 'unhealthy']), hasNetworks: true } },
      { do: 'disable', node: other },
      wait(40),
      {
        do: 'run',
        job,
        with: { release, ...pick([{ driver: 'exec' }, { port: 'private' }, { rack: 'r1' }, { behavior: 'crashes' }]) },
      },
      wait(40),
      { do: 'enable', node: other },
    ],
  },
  // A plugin is unhealthy while an allocation is placed, claims its volume or leaves.
  {
    needs: ['csi'],
    suits: ({ csi }) => csi !== undefined,
    steps: ({ job, node, release, pick }) => [
      { do: 'configure', node, with: { hasSickPlugin: true } },
      wait(pick([0, 10])),
      pick<Step>([
        { do: 'run', job, with: { release } },
        { do: 'run', job, with: { killTimeout: 4 } },
        ...mishaps(job, node, 0),
      ]),
      wait(30),
      { do: 'configure', node, with: { hasSickPlugin: false } },
    ],
  },
  // Two nodes with volumes are drained at once, and may take the last controller.
  {
    needs: ['csi', 'drains'],
    suits: ({ csi }) => csi !== undefined,
    steps: ({ node, other, pick }) => [
      wait(30),
      { do: 'storage-faults', seconds: pick([0, 200]) },
      { do: 'drain', node, deadline: pick([-1, 0, 60]) },
      { do: 'drain', node: other, deadline: pick([-1, 0]) },
      wait(400),
      { do: 'enable', node: other },
    ],
  },
  // Something happens while a drain moves a group one by one.
  {
    needs: ['drains'],
    suits: ({ type }) => type === 'service',
    steps: ({ job, node, other, release, pick }) => [
      { do: 'run', job, with: { count: 4, behavior: 'works' } },
      wait(60),
      pick<Step>([wait(0), { do: 'run', job, with: { release, behavior: pick(['works', 'unhealthy']) } }]),
      wait(pick([0, 2, 15])),
      { do: 'drain', node, deadline: pick([0, 0, 3_600]) },
      wait(pick([0, 2, 15])),
      pick<Step>([
        ...mishaps(job, other, pick([0, 1])),
        { do: 'drain', node: other, deadline: 0 },
        { do: 'stop', job },
      ]),
      wait(400),
      { do: 'enable', node: other },
      { do: 'reconnect', node: other },
    ],
  },
  // An allocation fails again and again, or is rescheduled by force.
  {
    needs: ['crashes'],
    suits: () => true,
    steps: ({ job, pick }) => [
      wait(20),
      ...[0, 1, 2, 3].flatMap((): readonly Step[] => [
        { do: 'crash', job, nth: 0 },
        wait(pick([0, 3, 3])),
        pick<Step>([
          wait(0),
          wait(0),
          { do: 'crash', job, nth: 0 },
          { do: 'force-reschedule', job },
          { do: 'evaluate', job },
          { do: 'gc' },
        ]),
        wait(pick([45, 150, 1_000, 4_000])),
      ]),
    ],
  },
  // The count drops, or a new version comes, while some allocations do not work.
  {
    needs: ['scaling'],
    suits: (file) => !isOnEveryNode(file),
    steps: ({ job, node, release, pick }) => [
      { do: 'scale', job, count: 4 },
      wait(40),
      pick(mishaps(job, node, pick([0, 1, 2]))),
      wait(pick([2, 2, 45])),
      pick<Step>([
        { do: 'scale', job, count: pick([1, 2, 3]) },
        { do: 'run', job, with: { release } },
      ]),
      wait(60),
    ],
  },
  // An allocation loses its slot while no node has room, and its record or disk is due for collection.
  {
    needs: ['forced-gc'],
    suits: (file) => !isBatch(file),
    steps: ({ job, node, release, pick }) => [
      wait(30),
      pick<Step>([wait(0), { do: 'run', job, with: { release, behavior: 'crashes' } }]),
      ...['n1', 'n2', 'n3', 'n4', 'n5'].map((each): Step => ({ do: 'disable', node: each })),
      pick(mishaps(job, node, 0)),
      wait(pick([60, 900, 5_000])),
      { do: 'gc' },
      wait(5),
      ...['n1', 'n2', 'n3', 'n4', 'n5'].map((each): Step => ({ do: 'enable', node: each })),
    ],
  },
  // A node leaves or returns while a deployment is held or has failed.
  {
    needs: ['deployment-commands'],
    suits: (file) => !isBatch(file),
    steps: ({ job, node, release, pick }) => [
      wait(40),
      { do: 'run', job, with: { release, behavior: pick(['works', 'crashes']), maxParallel: 1 } },
      wait(pick([2, 8])),
      pick<Step>([wait(0), { do: 'pause', job }, { do: 'fail', job }]),
      pick(mishaps(job, node, pick([0, 1]))),
      wait(90),
      { do: 'enable', node },
      { do: 'reconnect', node },
      wait(30),
      { do: 'resume', job },
    ],
  },
  // Two jobs plan for the same room, port, core or volume.
  {
    needs: ['races'],
    suits: () => true,
    steps: ({ file, release, pick }) => {
      const demand = pick<JobFile>([
        { memory: 900 },
        { port: 'static' },
        { cores: 2 },
        { volume: 'single-writer' },
        file.csi ? { csi: file.csi } : { port: 'dynamic' },
      ]);
      return [
        { do: 'delay-plan' },
        ...['v', 'w'].map((job): Step => ({ do: 'run', job, with: { release, count: pick([1, 2]), ...demand } })),
        wait(30),
      ];
    },
  },
  // The allocation with the restart slot fails or leaves.
  {
    needs: ['restarts'],
    suits: (file) => !isBatch(file),
    steps: ({ job, node, pick }) => [
      wait(30),
      { do: 'rotate-secret', job },
      wait(2),
      pick(mishaps(job, node, 0)),
      wait(60),
    ],
  },
  // A drain waits for replacements that never become healthy.
  {
    needs: ['drains', 'bad-releases'],
    suits: ({ type }) => type === 'service',
    steps: ({ job, node, release, pick }) => [
      { do: 'run', job, with: { release, behavior: 'unhealthy', maxParallel: pick([0, 1]), count: 3 } },
      wait(pick([20, 400])),
      { do: 'drain', node, deadline: 0 },
      wait(700),
    ],
  },
];
