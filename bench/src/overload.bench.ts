// Measures what three servers still do while one token sends far more registrations, lists or dispatches than they can serve.
import { HAS_ETCD } from '@steppe/state/testing';
import { prepareBaseline } from './baseline-build.js';
import { PATIENCE_MS } from './fleet/flood.js';
import { LIST_EVERY_S, MAX_RECOVERY_MS, PROMPT_MS, type Probe } from './fleet/operator.js';
import {
  ALLOCATIONS_PER_NODE,
  LOADS,
  MAX_MEMORY_BYTES,
  measureOverload,
  type Contender,
  type Overload,
  type OverloadSize,
} from './fleet/overload-runs.js';
import { hasNomad, NO_NOMAD, type Product } from './products.js';
import { budgetCell, median, table } from './statistics.js';

const VARIABLES = ['LOADS', 'PRODUCTS', 'SECONDS', 'RATE', 'CONNECTIONS', 'NODES'] as const;
const RECOVERY_BUDGET_MS = 10_000;

type Variable = (typeof VARIABLES)[number];
type Column = Product | 'baseline';

interface Row {
  readonly name: string;
  readonly cell: (result: Overload) => string;
  readonly budget?: readonly [text: string, isMet: (result: Overload) => boolean];
}

const readVariable = (name: Variable): string | undefined => process.env[`STEPPE_BENCH_${name}`];

/** Such a run is printed, but not saved. */
export const isPartial = !HAS_ETCD || !hasNomad || VARIABLES.some((name) => readVariable(name) !== undefined);

function readNumber(name: Variable, fallback: number): number {
  const value = Number(readVariable(name) ?? fallback);
  if (!Number.isInteger(value) || value < 1) throw new Error(`STEPPE_BENCH_${name} must be a positive integer`);
  return value;
}

function readChoice<T extends string>(name: Variable, all: readonly T[], fallback = all): readonly T[] {
  const choose = (word: string): T => {
    const chosen = all.find((each) => each.toLowerCase() === word.trim().toLowerCase());
    if (chosen === undefined) throw new Error(`STEPPE_BENCH_${name} has "${word}"; available: ${all.join(', ')}`);
    return chosen;
  };
  return readVariable(name)?.split(',').map(choose) ?? fallback;
}

const grouped = (value: number): string => Math.round(value).toLocaleString('en');
const share = (part: number, all: number): string =>
  all === 0 ? '–' : `${Number(((100 * part) / all).toPrecision(3))} % (${grouped(part)} of ${grouped(all)})`;
const medianOf = (timesMs: readonly number[]): string =>
  timesMs.length === 0 ? '–' : `${grouped(median(timesMs))} ms`;
const slowestOf = (timesMs: readonly number[]): string =>
  timesMs.length === 0 ? '–' : `${grouped(Math.max(...timesMs))} ms`;
const unanswered = ({ tally }: Overload): number => Object.values(tally.failures).reduce((sum, each) => sum + each, 0);
const successesMs = ({ probes }: Overload, probe: Probe): readonly number[] =>
  probes[probe].filter(({ status }) => status === 200).map(({ ms }) => ms);

const probeRow = (name: string, probe: Probe): Row => ({
  name,
  cell: (result) => share(successesMs(result, probe).length, result.probes[probe].length),
  budget: ['all', (result) => successesMs(result, probe).length === result.probes[probe].length],
});

const countRow = (name: string, count: (result: Overload) => number): Row => ({
  name,
  cell: (result) => grouped(count(result)),
  budget: ['0', (result) => count(result) === 0],
});

function describeRecovery({ recoveryMs, killedAfterMs }: Overload): string {
  if (Number.isFinite(recoveryMs)) return `${(recoveryMs / 1_000).toFixed(1)} s`;
  if (killedAfterMs === undefined) return `${MAX_RECOVERY_MS / 1_000} s or more`;
  return `never: killed for its memory, ${grouped(killedAfterMs / 1_000)} s after the load began`;
}

const ROWS: readonly Row[] = [
  countRow('leadership lost', ({ leadershipLosses }) => leadershipLosses),
  { name: 'accepted', cell: ({ tally }) => `${grouped(tally.accepted)} of ${grouped(tally.sent)}` },
  { name: 'refused with 429', cell: ({ tally }) => grouped(tally.refusalsMs.length) },
  { name: 'time of a refusal, median', cell: ({ tally }) => medianOf(tally.refusalsMs) },
  { name: 'refused by the limit on connections', cell: ({ tally }) => grouped(tally.connectionRefusals) },
  {
    name: 'neither answer nor refusal',
    cell: (result) => share(unanswered(result), result.tally.sent),
    budget: ['≤ 1 %', (result) => unanswered(result) <= result.tally.sent / 100],
  },
  {
    name: 'their causes',
    cell: ({ tally }) =>
      Object.entries(tally.failures)
        .map(([cause, count]) => `${cause}: ${grouped(count)}`)
        .join('; ') || '–',
  },
  probeRow("operator's writes that succeed", 'writes'),
  { name: 'time of those writes, median', cell: (result) => medianOf(successesMs(result, 'writes')) },
  probeRow("operator's lists that succeed", 'lists'),
  { name: 'time of those lists, median', cell: (result) => medianOf(successesMs(result, 'lists')) },
  {
    name: 'time of those lists, slowest',
    cell: (result) => slowestOf(successesMs(result, 'lists')),
    budget: ['< 2 s', ({ probes }) => probes.lists.every(({ status, ms }) => status === 200 && ms < 2_000)],
  },
  probeRow('health answered', 'health'),
  { name: 'time of those answers, median', cell: (result) => medianOf(successesMs(result, 'health')) },
  { name: 'time of those answers, slowest', cell: (result) => slowestOf(successesMs(result, 'health')) },
  probeRow('`members`, `self` and `schedulers` answered', 'agent'),
  probeRow('CPU profile answered', 'profile'),
  probeRow('`monitor` answered', 'monitor'),
  countRow('nodes marked down', ({ expiredNodes }) => expiredNodes),
  {
    name: 'memory of the largest agent',
    cell: ({ largestAgentBytes }) => `${grouped(largestAgentBytes / 2 ** 20)} MiB`,
  },
  {
    name: 'normal again after the load',
    cell: describeRecovery,
    budget: [`≤ ${RECOVERY_BUDGET_MS / 1_000} s`, ({ recoveryMs }) => recoveryMs <= RECOVERY_BUDGET_MS],
  },
];

const describeMethod = ({ nodes, seconds, rate, connections }: OverloadSize): readonly string[] => [
  `For each load, three new servers with ACLs and without TLS have ${grouped(nodes)} simulated nodes and ${grouped(nodes * ALLOCATIONS_PER_NODE)} allocations. ` +
    `For ${seconds} s, one token registers or dispatches ${grouped(rate)} batch jobs of one allocation a second, or lists all allocations on ${grouped(connections)} connections, ` +
    'each of which asks again at once after an answer, and otherwise after a second. With `filters`, each list has a filter of its own, so that no two share their encoding. ' +
    `The callers use all servers and many addresses, keep their connections, and wait ${PATIENCE_MS / 1_000} s. The servers share the cores with the nodes and the load.`,
  "Steppe's nodes also poll, run and report their allocations. Nomad's only register and send heartbeats, so its allocations stay pending, and its servers have less to do.",
  'Each second, an operator with another token writes a namespace through the next server, and asks the server that led at the start for its health, and for one of `members`, `self` and `schedulers`. ' +
    `Every ${LIST_EVERY_S} s, the operator lists all allocations with their resources. ` +
    'Once each, the operator takes a CPU profile of a second, and waits for the first frame of `monitor`. ' +
    `Each of these requests has a new connection, and counts if it gets status 200 within ${PATIENCE_MS / 1_000} s. ` +
    `The region is normal again once a write, the registration of a new job and its evaluation have together taken at most ${PROMPT_MS / 1_000} s.`,
  'Lost leaderships and nodes marked down are counted in the logs, until the region is normal. Memory is the highest resident size of an agent, without etcd. ' +
    `The servers are killed when they have ${(MAX_MEMORY_BYTES / 2 ** 30).toFixed(1)} GiB together, or the machine runs short; their figures then end there, and open requests count as unanswered.`,
];

export async function run(): Promise<string> {
  if (!HAS_ETCD) return 'Not measured: `etcd` is not installed on this machine.';
  const size = {
    nodes: readNumber('NODES', 1_000),
    seconds: readNumber('SECONDS', 60),
    rate: readNumber('RATE', 400),
    connections: readNumber('CONNECTIONS', 900),
  };
  const products: readonly Product[] = hasNomad ? ['Steppe', 'Nomad'] : ['Steppe'];
  const columns = readChoice<Column>('PRODUCTS', [...products, 'baseline'], products);
  const loads = readChoice('LOADS', LOADS);
  const baseline = columns.includes('baseline') ? prepareBaseline() : undefined;
  const contenderOf = (column: Column): Contender =>
    column === 'baseline' ? { product: 'Steppe', ...baseline } : { product: column };
  const tables: string[] = [];
  for (const load of loads) {
    const results: Overload[] = [];
    for (const column of columns) {
      const begunMs = performance.now();
      results.push(await measureOverload(contenderOf(column), load, size));
      process.stderr.write(`${load}, ${column}: took ${grouped((performance.now() - begunMs) / 1_000)} s\n`);
    }
    const ours = results[columns.indexOf('Steppe')];
    const rows = ROWS.map(({ name, cell, budget }) => [
      `${load}: ${name}`,
      ...results.map(cell),
      budget === undefined || ours === undefined ? '–' : budgetCell(budget[0], budget[1](ours)),
    ]);
    tables.push(table(['measurement', ...columns, 'budget'], rows));
  }
  return [
    ...describeMethod(size),
    ...tables,
    ...(baseline === undefined ? [] : [`The baseline is the build of commit \`${baseline.commit}\`.`]),
    ...(hasNomad ? [] : [NO_NOMAD]),
  ].join('\n\n');
}
