// Measures the memory that an agent and its helper processes need for each running task: Steppe, and Nomad if it is installed.
import { createTempDirectory, eventually, removeDirectory } from '@steppe/testing';
import { setTimeout as pause } from 'node:timers/promises';
import { startComparedAgent } from './compared-agents.js';
import { type ComparedValue, comparisonTable } from './comparison-table.js';
import { memoryOf, processTree } from './process-tree.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { ask, reached, register, WITHIN_MS } from './task-jobs.js';

const TASKS = 50;
/** A reading with the garbage of the agent's start would make the growth look smaller. */
const REST_SECONDS = 40;
const MIB = 1_048_576;

interface Readings {
  readonly idleBytes: number;
  readonly busyBytes: number;
}

const isTask = ({ name }: { readonly name: string }): boolean => name === 'sleep';

async function readMemoryAtRest(agentPid: number): Promise<number> {
  await pause(REST_SECONDS * 1_000);
  return processTree(agentPid)
    .filter((process) => !isTask(process))
    .reduce((sum, { pid }) => sum + memoryOf(pid), 0);
}

/** Uses a new agent, because one that has run tasks before has spare heap, which hides what the next ones cost. */
async function measure(product: Product, directory: string): Promise<Readings> {
  const agent = await startComparedAgent(product, { directory, driver: 'raw_exec', driverConfig: 'enabled = true' });
  try {
    const idleBytes = await readMemoryAtRest(agent.pid);
    await register(agent, { id: 'memory', type: 'service', count: TASKS, command: '/bin/sleep', args: ['100000'] });
    await reached(agent, 'memory', 'Running', TASKS);
    const busyBytes = await readMemoryAtRest(agent.pid);
    // The tasks would outlive their agent.
    await ask(agent, '/v1/job/memory?purge=true', { method: 'DELETE' });
    await eventually(WITHIN_MS, () => {
      if (processTree(agent.pid).some(isTask)) throw new Error('not all tasks have ended');
    });
    return { idleBytes, busyBytes };
  } finally {
    await agent.stop();
  }
}

const inMib = (bytes: number): string => `${(bytes / MIB).toFixed(1)} MiB`;

const VALUES: readonly ComparedValue<Readings>[] = [
  { name: 'without tasks', valueOf: ({ idleBytes }) => idleBytes, text: inMib },
  { name: `with ${TASKS} tasks`, valueOf: ({ busyBytes }) => busyBytes, text: inMib },
  {
    name: `growth for each of ${TASKS} tasks`,
    valueOf: ({ idleBytes, busyBytes }) => (busyBytes - idleBytes) / TASKS,
    text: inMib,
    ratio: ['≤', 1],
    value: ['≤', MIB],
  },
];

const METHOD =
  'Each reading is the sum of the proportional set sizes (`Pss` in `/proc/PID/smaps_rollup`) of the agent and its descendants, without the tasks, ' +
  `after ${REST_SECONDS} s of rest. The agent is new, has both roles and a data directory, and runs \`sleep\` with \`raw_exec\`. ` +
  'Other processes of the same program, such as the Node.js of the benchmark, take a share of its pages, so compare the growth rather than the totals.';

export async function run(): Promise<string> {
  const directory = createTempDirectory();
  try {
    const ours = await measure('Steppe', directory);
    const theirs = hasNomad ? await measure('Nomad', directory) : undefined;
    return [comparisonTable(VALUES, ours, theirs), METHOD, ...(hasNomad ? [] : [NO_NOMAD])].join('\n\n');
  } finally {
    removeDirectory(directory);
  }
}
