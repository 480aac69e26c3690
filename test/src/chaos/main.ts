// `npm run chaos`, whose flags test/README.md describes: injects faults into a region with three workers, drains its nodes,
// updates a job with a migrating disk, restores snapshots, and floods the servers. Exits with 1 if a write, task, file or launch
// was lost, a task duplicated, a drain caused an outage, a flood did harm, an agent crashed, the region did not recover, or if it
// takes too long until the next server leads. With `--bystander`, it exits with 1 if one team has harmed another.
import { HAS_ETCD } from '@steppe/state/testing';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { whyNoIngress } from '../ingress/ingress-cluster.js';
import { MISHAPS, type MishapName } from './bystander/mishaps.js';
import { ACTS, type ActName } from './bystander/rival-acts.js';
import { runBystander } from './bystander/run-bystander.js';
import { MACHINE_FAULTS, type MachineFault } from './machine-faults.js';
import { runChaos, seconds } from './run-chaos.js';

/** Limit for the median time without a leader. */
const SUCCESSION_MS = 5_000;
/** A single pass should be quick on a small machine, so its writers leave most of the CPU to the agents. */
const ONCE = { minutes: 0, pauseMs: 3_000 };

const { values, positionals } = parseArgs({
  options: {
    'external-etcd': { type: 'boolean', default: false },
    lmdb: { type: 'boolean', default: false },
    fault: { type: 'string', multiple: true },
    once: { type: 'boolean', default: false },
    bystander: { type: 'boolean', default: false },
    logs: { type: 'string' },
  },
  allowPositionals: true,
});
const [minutes = 30, seed = 1] = [...(values.once ? [0] : []), ...positionals.map(Number)];
if (Number.isNaN(minutes + seed)) refuse('The minutes and the seed must be numbers.');
if (values.bystander) await watchBystander();
if (values.lmdb && values['external-etcd']) refuse('Choose either --lmdb or --external-etcd.');
if (!HAS_ETCD && !values.lmdb) refuse('This takes the program etcd, or --lmdb.');
const storage = values.lmdb ? 'lmdb' : values['external-etcd'] ? 'external-etcd' : 'etcd';
const only = chooseOnly(values.fault) ?? (values.once ? MACHINE_FAULTS : undefined);
const report = await runChaos({ minutes, seed, storage, ...(only && { only }), ...(values.once && ONCE) }, tell);
const { lostWrites, duplicateTasks, crashes, rivalLeaders, lastingDamage, counterRegressions, outages, logs } = report;
const { drain, update, restore, rebuild } = report.operations;
const floodHarms = report.floods.flatMap(({ harms }) => harms.map((harm) => `flood: ${harm}`));
const sumOfFloods = (key: 'served' | 'refused' | 'abandoned'): number =>
  report.floods.reduce((sum, each) => sum + each[key], 0);
const ascending = (times: readonly number[]): readonly number[] => times.toSorted((a, b) => a - b);
const [successions, recoveries] = [ascending(report.successionsMs), ascending(report.recoveriesMs)];
const medianMs = successions[successions.length >> 1] ?? 0;
console.log(`
faults               ${report.faults}${report.filledDisks ? '' : ' (no full or stalled disks: they take a root who may mount)'}
operations           ${drain} drains, ${update} updates, ${restore + rebuild} restores (${rebuild} into empty servers)
floods               ${report.floods.length}, with ${sumOfFloods('served')} requests served, ${sumOfFloods('refused')} refused and ${sumOfFloods('abandoned')} abandoned
longest wait in them ${seconds(Math.max(0, ...report.floods.map(({ longestWaitMs }) => longestWaitMs)))}
counter went back    ${counterRegressions.length} times in ${report.diskHandovers} handovers of its disk
outages in drains    ${outages.length} in ${report.probes} probes
acknowledged writes  ${report.acknowledgedWrites}
short tasks started  ${report.startedTasks}
lost writes          ${lostWrites.length}
duplicate tasks      ${duplicateTasks.length}
harm to machines     ${report.harms.length}
crashes              ${crashes.length}
next leader          median ${seconds(medianMs)}, longest ${seconds(successions.at(-1))}, of ${successions.length}
recovery             median ${seconds(recoveries[recoveries.length >> 1])}, longest ${seconds(recoveries.at(-1))}
longest without a write ${seconds(report.longestGapMs)}`);
const problems = [...lostWrites, ...duplicateTasks, ...crashes, ...rivalLeaders, ...lastingDamage];
problems.push(...counterRegressions, ...outages, ...report.harms, ...floodHarms);
if (medianMs > SUCCESSION_MS) problems.push(`the next leader takes longer than ${seconds(SUCCESSION_MS)}`);
for (const problem of problems) console.error(problem);
if (problems.length > 0 || values.logs !== undefined) {
  const directory = values.logs ?? mkdtempSync(join(tmpdir(), 'steppe-chaos-'));
  mkdirSync(directory, { recursive: true });
  for (const [name, log] of logs) writeFileSync(join(directory, `${name}.log`), log);
  console.log(`The logs of the agents are in ${directory}.`);
}
process.exit(problems.length === 0 ? 0 : 1);

async function watchBystander(): Promise<never> {
  const [rounds = 1, first = 1] = positionals.map(Number);
  const reason = whyNoIngress();
  if (reason !== undefined) refuse(`The bystander test cannot run: ${reason}.`);
  const known = [...Object.keys({ ...ACTS, ...MISHAPS }), 'needs-person'];
  const unknown = values.fault?.find((name) => !known.includes(name));
  if (unknown !== undefined) refuse(`There is no fault "${unknown}". Choose from ${known.join(', ')}.`);
  const seeds = Array.from({ length: rounds }, (_, n) => first + n);
  const chosen = values.fault && {
    acts: values.fault.filter((name): name is ActName => name in ACTS),
    mishaps: values.fault.filter((name): name is MishapName => name in MISHAPS),
  };
  const hasFaults = values.fault?.includes('needs-person') ?? true;
  const harms = await runBystander({ seeds, hasFaults, ...chosen }, tell);
  for (const harm of harms) console.error(harm);
  if (harms.length === 0) console.log(`The bystander came to no harm in ${rounds} rounds.`);
  process.exit(harms.length === 0 ? 0 : 1);
}

/** The time of day is also in the logs of the agents. */
function tell(line: string): void {
  console.log(`${new Date().toISOString().slice(11, 19)}  ${line}`);
}

function chooseOnly(names: readonly string[] | undefined): 'flood' | readonly MachineFault[] | undefined {
  if (names?.includes('flood') !== true) return names?.flatMap(findFaults);
  return names.length === 1 ? 'flood' : refuse('--fault flood cannot be combined with other faults.');
}

function findFaults(name: string): readonly MachineFault[] {
  const found = MACHINE_FAULTS.filter((fault) => fault === name || fault.startsWith(`${name}:`));
  return found.length > 0
    ? found
    : refuse(`There is no fault "${name}". Choose from ${MACHINE_FAULTS.join(', ')}, flood.`);
}

function refuse(reason: string): never {
  console.error(reason);
  process.exit(1);
}
