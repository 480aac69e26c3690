import { performance } from 'node:perf_hooks';
import { simulate, type Distribution, type SimulationReport, type TrafficRate } from '@steppe/gossip/simulation';
import { defineCommand } from '../shared/command.js';
import { formatColumns } from '../format/columns.js';
import { SIMULATION_FLAGS, simulationOptions } from './simulation-flags.js';

/** Not in Nomad: runs a whole pool with the production code in virtual time. */
export const gossipSimulate = defineCommand({
  flags: { ...SIMULATION_FLAGS, json: { kind: 'bool', usage: 'print the report as JSON' } },
  takes: '',
  help: 'Runs a gossip pool in virtual time, on a simulated network, and prints statistics. The same seed produces exactly the same report.',
  run: async ({ flags, io }) => {
    const options = simulationOptions(flags);
    const started = performance.now();
    const report = await simulate(options);
    io.writeOut(flags.json === true ? `${JSON.stringify(report, undefined, 2)}\n` : text(report));
    // Printed to standard error, because standard output must be identical for the same seed.
    io.writeError(`real time ${seconds(performance.now() - started)}\n`);
    return 0;
  },
});

function text(report: SimulationReport): string {
  const rows: (readonly [string, string])[] = [
    ['Members', `${report.nodes}, seed ${report.seed}, ${seconds(report.durationMs)} of virtual time`],
    ['Start', report.start],
  ];
  if (report.start === 'join storm') rows.push(['All members know each other', since(report.convergedMs)]);
  if (report.killed > 0) rows.push(...detectionRows(report));
  const { minMs, maxMs } = report.suspicion;
  rows.push(
    ['Live members suspected', `${report.falseSuspicions}, refutations ${report.refutations}`],
    ['Suspicions wait', `${seconds(minMs)} to ${seconds(maxMs)} for a refutation`],
    ['Live members declared failed', `${report.falseDeaths}, reported ${report.falseDeathReports} times; expected 0`],
  );
  if (report.healedMs.length > 0) {
    rows.push(
      [
        'Failures by partitions',
        `reported ${report.cutOffReports} times, ${report.lateCutOffReports} of them after the end of the partition`,
      ],
      ['Recovered after a partition', report.healedMs.map(since).join(', ')],
    );
  }
  if (report.events > 0) {
    rows.push(
      ['Events', `${report.events}, missed ${report.eventsMissed}, repeated ${report.eventsRepeated}`],
      ['Event dissemination', spread(report.dissemination)],
    );
  }
  if (report.events > 0 || report.healedMs.length > 0) {
    rows.push(['Expected time to reach all members', `after ${seconds(report.expectedDisseminationMs)}`]);
  }
  if (report.joinTraffic !== undefined) rows.push(['Per member and second, joining', rate(report.joinTraffic)]);
  rows.push(
    ['Per member and second', rate(report.traffic)],
    ['Expected at rest', `${report.quietPacketsPerSecond.toFixed(2)} messages`],
  );
  return `${formatColumns(rows.map((row) => [...row]))}\n`;
}

function detectionRows(report: SimulationReport): (readonly [string, string])[] {
  const { killed, undetected, unnoticed, sinceKillMs = 0, expectedDetection: expected } = report;
  const notYet = `not yet detected, ${seconds(sinceKillMs)} after the members were killed`;
  return [
    [
      'Killed',
      `${killed}: detected by all members ${killed - undetected}, by some ${undetected - unnoticed}, not yet detected ${unnoticed}`,
    ],
    ['Detection, first', spread(report.firstDetection, notYet)],
    ['Detection, all members', spread(report.detection, notYet)],
    [
      'Expected, first',
      `${seconds(expected.earliestMs)} to ${seconds(expected.latestMs)}, on average ${seconds(expected.typicalMs)}, without loss`,
    ],
  ];
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)}s`;
const since = (ms: number | undefined): string => (ms === undefined ? 'not in time' : `after ${seconds(ms)}`);
const rate = ({ packetsPerSecond, bytesPerSecond }: TrafficRate): string =>
  `${packetsPerSecond.toFixed(2)} messages, ${bytesPerSecond.toFixed(0)} bytes`;
const spread = (values: Distribution | undefined, none = 'none'): string =>
  values === undefined
    ? none
    : `min ${seconds(values.min)}, median ${seconds(values.median)}, p99 ${seconds(values.p99)}, max ${seconds(values.max)}`;
