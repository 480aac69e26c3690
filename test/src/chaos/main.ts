// `npm run chaos [-- [--external-etcd] [--logs DIRECTORY] MINUTES [SEED]]`: injects faults into a region of three servers and three
// workers, drains its nodes, updates a job with a migrating disk, and restores snapshots. The servers run their own etcd members,
// or share an external etcd. The logs of the agents are kept in the directory, or after a problem in a temporary one. Exits with 1 if
// a write, task or disk was lost, a task duplicated, a drain caused an outage, an agent crashed, the region did not recover, or if
// it takes too long until the next server leads.
import { HAS_ETCD } from '@steppe/state/testing';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { runChaos, seconds } from './run-chaos.js';

/** Limit for the median time without a leader. */
const SUCCESSION_MS = 5_000;

const { values, positionals } = parseArgs({
  options: { 'external-etcd': { type: 'boolean', default: false }, logs: { type: 'string' } },
  allowPositionals: true,
});
const [minutes = 30, seed = 1] = positionals.map(Number);
if (!HAS_ETCD) {
  console.error('This takes the program etcd.');
  process.exit(1);
}
// The time of day is also in the logs of the agents.
const report = await runChaos({ minutes, seed, isEtcdExternal: values['external-etcd'] }, (line) =>
  console.log(`${new Date().toISOString().slice(11, 19)}  ${line}`),
);
const { lostWrites, duplicateTasks, crashes, rivalLeaders, lastingDamage, counterRegressions, outages, logs } = report;
const { drain, update, restore, rebuild } = report.operations;
const ascending = (times: readonly number[]): readonly number[] => times.toSorted((a, b) => a - b);
const [successions, recoveries] = [ascending(report.successionsMs), ascending(report.recoveriesMs)];
const medianMs = successions[successions.length >> 1] ?? 0;
console.log(`
faults               ${report.faults}${report.filledDisks ? '' : ' (no full or stalled disks: they take a root who may mount)'}
operations           ${drain} drains, ${update} updates, ${restore + rebuild} restores (${rebuild} into empty servers)
counter went back    ${counterRegressions.length} times in ${report.diskHandovers} handovers of its disk
outages in drains    ${outages.length} in ${report.probes} probes
acknowledged writes  ${report.acknowledgedWrites}
short tasks started  ${report.startedTasks}
lost writes          ${lostWrites.length}
duplicate tasks      ${duplicateTasks.length}
crashes              ${crashes.length}
next leader          median ${seconds(medianMs)}, longest ${seconds(successions.at(-1))}, of ${successions.length}
recovery             median ${seconds(recoveries[recoveries.length >> 1])}, longest ${seconds(recoveries.at(-1))}
longest without a write ${seconds(report.longestGapMs)}`);
const problems = [...lostWrites, ...duplicateTasks, ...crashes, ...rivalLeaders, ...lastingDamage];
problems.push(...counterRegressions, ...outages);
if (medianMs > SUCCESSION_MS) problems.push(`the next leader takes longer than ${seconds(SUCCESSION_MS)}`);
for (const problem of problems) console.error(problem);
if (problems.length > 0 || values.logs !== undefined) {
  const directory = values.logs ?? mkdtempSync(join(tmpdir(), 'steppe-chaos-'));
  mkdirSync(directory, { recursive: true });
  for (const [name, log] of logs) writeFileSync(join(directory, `${name}.log`), log);
  console.log(`The logs of the agents are in ${directory}.`);
}
process.exit(problems.length === 0 ? 0 : 1);
