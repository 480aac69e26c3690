// Resource use of a server, a client agent and its helpers during a long run with the workload of the retention tests.
import {
  BOUNDED_BUFFERS,
  countDescriptors,
  ProbedRegion,
  reconnects,
  repeatAll,
  startChecks,
  startJobs,
  startRenewals,
  startRequests,
  takeCensus,
} from '@steppe/test/retention';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { processTree } from './process-tree.js';
import { budgetCell, table } from './statistics.js';

const MINUTE_MS = 60_000;
const MB = 2 ** 20;
const STEP_MS = 5_000;
/** A snapshot costs more than a minute of the workload. */
const MAX_SAMPLES = 30;
const SHOWN_SAMPLES = 6;
const BUDGET_MB_PER_MINUTE = 0.05;

interface Measurement {
  readonly name: string;
  readonly value: number;
  readonly hasBudget?: boolean;
}

interface Sample {
  readonly minute: number;
  readonly measurements: readonly Measurement[];
}

export async function run(): Promise<string> {
  const minutes = Number(process.env['STEPPE_BENCH_SOAK_MINUTES'] ?? 120);
  if (!(Number.isInteger(minutes) && minutes >= 2)) {
    throw new Error('STEPPE_BENCH_SOAK_MINUTES must be a whole number, at least 2');
  }
  const region = new ProbedRegion();
  try {
    await region.start();
    return await soak(region, minutes);
  } finally {
    await region.cluster.stop();
  }
}

/** Each step waits for the effect of every activity, so a busy machine makes fewer steps, and missing load is an error. */
async function soak(region: ProbedRegion, minutes: number): Promise<string> {
  const activities = {
    ...(await startChecks(region, 1)),
    ...(await startRenewals(region, 1)),
    ...(await startRequests(region)),
    ...(await startJobs(region, 1)),
  };
  const totals = new Map<string, number>();
  const step = async (work: typeof activities): Promise<void> => {
    for (const [name, count] of await repeatAll(work, 1)) totals.set(name, (totals.get(name) ?? 0) + count);
  };
  const begunMs = performance.now();
  const minute = (): number => (performance.now() - begunMs) / MINUTE_MS;
  const samples: Sample[] = [];
  for (let due = 0; due <= minutes; due += 1) {
    await step(reconnects(region));
    do await Promise.all([step(activities), pause(STEP_MS)]);
    while (minute() < due);
    if (due % Math.ceil(minutes / MAX_SAMPLES) !== 0 && due < minutes) continue;
    const sample = { minute: minute(), measurements: await measure(region) };
    samples.push(sample);
    process.stderr.write(`minute ${due} of ${minutes}: ${sample.measurements.map(shown).join(' ')}\n`);
  }
  return [
    samplesTable(samples),
    'Live heap is the size of a heap snapshot, taken after forced collections. The snapshots inflate the RSS. ' +
      'Code includes its source and what V8 compiles from it, and is bounded by the size of the program. The buffers are:',
    [...BOUNDED_BUFFERS].map(([name, bound]) => `- \`${name}\`: ${bound}.`).join('\n'),
    table(
      ['work', 'verified repetitions'],
      [...totals].map(([name, count]) => [name, `${count}`]),
    ),
  ].join('\n\n');
}

const shown = ({ value }: Measurement): string => value.toFixed(Number.isInteger(value) ? 0 : 2);

function samplesTable(samples: readonly Sample[]): string {
  const last = samples.length - 1;
  const columns = samples.filter((_, i) => i % Math.ceil(last / SHOWN_SAMPLES) === 0 || i === last);
  const rows = (samples[0]?.measurements ?? []).map(({ name, hasBudget }, row) => {
    const growth = slope(samples.slice(Math.floor(last / 2)), row);
    return [
      name,
      ...columns.flatMap(({ measurements }) => measurements.slice(row, row + 1).map(shown)),
      growth.toFixed(3),
      hasBudget === true ? budgetCell(`< ${BUDGET_MB_PER_MINUTE}`, growth < BUDGET_MB_PER_MINUTE) : '',
    ];
  });
  return table(
    ['minute', ...columns.map(({ minute }) => minute.toFixed(0)), 'slope of the second half, per minute', 'budget'],
    rows,
  );
}

async function measure(region: ProbedRegion): Promise<readonly Measurement[]> {
  const totals = [
    { name: 'processes', value: region.agents.flatMap(({ pid }) => processTree(pid)).length },
    { name: 'files', value: countFiles(region.cluster.directory) },
  ];
  const usages = region.processes().map(async (each) => {
    const residentKib = Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${each.pid}/status`, 'latin1'))?.[1]);
    const descriptors = countDescriptors(each);
    const { data, buffers, code } = (await takeCensus(each)).bytes;
    return [
      { name: `${each.name}: live heap, MB`, value: (data + buffers + code) / MB, hasBudget: true },
      { name: '– code', value: code / MB },
      { name: '– bounded buffers', value: buffers / MB },
      { name: '– everything else', value: data / MB, hasBudget: true },
      { name: `${each.name}: RSS, MB`, value: Math.round(residentKib / 1_024) },
      { name: `${each.name}: descriptors`, value: descriptors },
    ];
  });
  return [...(await Promise.all(usages)).flat(), ...totals];
}

function countFiles(directory: string): number {
  try {
    return readdirSync(directory, { withFileTypes: true }).reduce(
      (sum, entry) => sum + 1 + (entry.isDirectory() ? countFiles(join(directory, entry.name)) : 0),
      0,
    );
  } catch {
    // The agent has just collected the directory.
    return 0;
  }
}

/** Slope of the least-squares line through a row, per minute. */
function slope(samples: readonly Sample[], row: number): number {
  const mean = (of: (sample: Sample) => number): number =>
    samples.reduce((sum, each) => sum + of(each), 0) / samples.length;
  const middle = mean(({ minute }) => minute);
  const covariance = mean(({ minute, measurements }) => (minute - middle) * (measurements[row]?.value ?? 0));
  return covariance / mean(({ minute }) => (minute - middle) ** 2);
}
