// Measures the start and the idle memory of a development agent, and the time of a command, compared with Nomad.
import { steppePath } from '@steppe/test/kit';
import { createTempDirectory, programOnPath, removeDirectory } from '@steppe/testing';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { startComparedAgent } from './compared-agents.js';
import { comparisonTable, type ComparedValue } from './comparison-table.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { median } from './statistics.js';

const ROUNDS = 5;
/** Wait before the memory is measured, so that start-up work has finished. */
const REST_MS = 5_000;

interface Sample {
  readonly readyMs: number;
  readonly residentMib: number;
  readonly commandMs: number;
}

function commandMs(product: Product, address: string): number {
  const args = ['node', 'status', `-address=${address}`];
  const begun = performance.now();
  if (product === 'Steppe') spawnSync(process.execPath, [steppePath, ...args]);
  else spawnSync(programOnPath('nomad') ?? '', args);
  return performance.now() - begun;
}

async function measure(product: Product): Promise<Sample> {
  const directory = createTempDirectory();
  const begun = performance.now();
  const agent = await startComparedAgent(product, {
    directory,
    driver: 'raw_exec',
    driverConfig: 'enabled = true',
    isDev: true,
  });
  try {
    const readyMs = performance.now() - begun;
    await sleep(REST_MS);
    const residentKib = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`/proc/${agent.pid}/status`, 'utf8'))?.[1];
    return { readyMs, residentMib: Number(residentKib) / 1024, commandMs: commandMs(product, agent.url) };
  } finally {
    await agent.stop();
    removeDirectory(directory);
  }
}

const row = (name: string, key: keyof Sample, unit: string): ComparedValue<readonly Sample[]> => ({
  name,
  valueOf: (samples) => median(samples.map((sample) => sample[key])),
  text: (value) => `${value.toFixed(0)} ${unit}`,
});

const VALUES: readonly ComparedValue<readonly Sample[]>[] = [
  { ...row('time until the node of `agent -dev` is ready', 'readyMs', 'ms'), ratio: ['≤', 1] },
  { ...row('idle resident memory', 'residentMib', 'MiB'), ratio: ['≤', 1] },
  row('time of `node status`', 'commandMs', 'ms'),
];

export async function run(): Promise<string> {
  const [ours, theirs]: [Sample[], Sample[]] = [[], []];
  for (let round = 0; round < ROUNDS; round += 1) {
    ours.push(await measure('Steppe'));
    if (hasNomad) theirs.push(await measure('Nomad'));
  }
  const note = hasNomad ? `Medians of ${ROUNDS} starts, with \`raw_exec\` as the only driver.` : NO_NOMAD;
  return `${comparisonTable(VALUES, ours, hasNomad ? theirs : undefined)}\n\n${note}`;
}
