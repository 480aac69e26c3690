import { RecordingLogger, SimClock } from '@steppe/testing';
import type { NodeNetworks } from '../alloc/alloc-network.js';
import type { NodeDeps } from '../alloc/alloc-parts.js';
import type { AllocRecord } from '../alloc/alloc-record.js';
import { AllocRunner } from '../alloc/alloc-runner.js';
import { Handovers } from '../handover/handovers.js';
import type { AllocationHook } from '../hooks/allocation-hook.js';
import { exampleAlloc, type ExampleOptions } from './example-alloc.js';
import { EXAMPLE_NODE } from './example-node.js';
import { FakeSigner } from './fake-signer.js';
import { FakeTaskDriver } from './fake-task-driver.js';
import { FixedRandom } from './fixed-random.js';
import { MemoryAllocDirs } from './memory-alloc-dirs.js';
import { textFiles } from './text-files.js';

/** A node that only offers its own network. */
export const NO_NETWORKS: NodeNetworks = { own: undefined, bridge: {}, hasHostNetworks: false };

/** Creates a runner for an example allocation, with all dependencies in memory. */
export const createRunner = (
  options: ExampleOptions = {},
  {
    clock = new SimClock(),
    driver = new FakeTaskDriver({ clock }),
    networks = {},
    files = {},
    hooks = [],
    record,
    boot = 'first',
    restartSlots,
    awaitIngress,
  }: {
    clock?: SimClock;
    driver?: FakeTaskDriver;
    networks?: Partial<NodeNetworks>;
    /** Files of the node, by path. */
    files?: Readonly<Record<string, string>>;
    hooks?: readonly AllocationHook[];
    record?: AllocRecord;
    /** Id of the machine's boot. */
    boot?: string;
    restartSlots?: NodeDeps['restartSlots'];
    awaitIngress?: NodeDeps['awaitIngress'];
  } = {},
) => {
  const directories = new MemoryAllocDirs();
  const signer = new FakeSigner();
  const logger = new RecordingLogger();
  const statuses: string[] = [];
  const runner = new AllocRunner(
    exampleAlloc(options),
    { maxKillTimeoutMs: 30_000, ...(record === undefined ? {} : { record }) },
    {
      drivers: new Map([['fake', driver]]),
      hooks,
      restartSlots,
      awaitIngress,
      boot: { id: boot, startedAtMs: clock.now() },
      directories,
      handovers: new Handovers({
        local: () => undefined,
        disks: undefined,
        servers: undefined,
        isSuspended: () => false,
        onRelease: () => undefined,
        clock,
        random: new FixedRandom(0),
        logger,
      }),
      networks: { ...NO_NETWORKS, ...networks },
      read: textFiles(files),
      node: () => EXAMPLE_NODE,
      host: { PATH: '/bin' },
      formerHost: { PATH: '/bin', SITE: 'a' },
      signIdentities: signer.sign,
      onChange: async ({ report }) => {
        if (statuses.at(-1) !== report.clientStatus) statuses.push(report.clientStatus);
      },
      clock,
      random: new FixedRandom(0),
      logger,
    },
  );
  const start = async (): Promise<void> => {
    runner.confirm();
    runner.start();
    await clock.advance(0);
  };
  const events = (task = 'main') => runner.report.taskStates[task]?.events.map(({ type }) => type);
  const message = (task = 'main') => runner.report.taskStates[task]?.events.at(-1)?.displayMessage;
  return { clock, driver, events, directories, logger, message, runner, signer, start, statuses };
};

/** Lifecycle settings of a task. */
export const hook = (name: string, sidecar = false) => ({ lifecycle: { hook: name, sidecar } });
