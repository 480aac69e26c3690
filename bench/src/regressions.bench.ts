// Compares the main paths with another build of Steppe, and marks those that have become slower.
import { steppePath } from '@steppe/test/kit';
import { prepareBaseline } from './baseline-build.js';
import { measureInTurns, type Costs } from './regressions/main-paths.js';
import { estimate, median, table } from './statistics.js';

const ROUNDS = Number(process.env['STEPPE_BENCH_ROUNDS'] ?? 8);
const TOLERANCE = 1.1;

const formatCost = (value: number): string => value.toLocaleString('en', { maximumSignificantDigits: 3 });

function verdictOf(low: number, high: number): string {
  if (high < 1) return 'better';
  if (high <= TOLERANCE) return 'no regression';
  return low > 1 ? '**regression**' : 'undecided';
}

function compareCost(name: string, ours: readonly Costs[], theirs: readonly Costs[]): readonly string[] {
  const valuesOf = (rounds: readonly Costs[]): number[] => rounds.map((costs) => costs[name] ?? Number.NaN);
  const [now, before] = [valuesOf(ours), valuesOf(theirs)];
  const { mean, margin } = estimate(now.map((value, round) => Math.log(value / (before[round] ?? Number.NaN))));
  const [low, high] = [Math.exp(mean - margin), Math.exp(mean + margin)];
  return [
    name,
    formatCost(median(now)),
    formatCost(median(before)),
    Math.exp(mean).toFixed(2),
    `${low.toFixed(2)}–${high.toFixed(2)}`,
    verdictOf(low, high),
  ];
}

export async function run(): Promise<string> {
  if (!Number.isInteger(ROUNDS) || ROUNDS < 2)
    throw new RangeError('STEPPE_BENCH_ROUNDS must be an integer of at least 2');
  const baseline = prepareBaseline();
  const [ours, theirs]: [Costs[], Costs[]] = [[], []];
  const builds = [
    { main: steppePath, rounds: ours },
    { main: baseline.main, rounds: theirs },
  ];
  while (ours.length < ROUNDS) {
    const measured = await measureInTurns(builds.map(({ main }) => main));
    for (const [at, costs] of measured.entries()) builds[at]?.rounds.push(costs);
    builds.reverse();
  }
  const rows = Object.keys(ours[0] ?? {}).map((name) => compareCost(name, ours, theirs));
  const method =
    `The baseline is the build of commit \`${baseline.commit}\`. Each of ${ROUNDS} rounds starts new agents with data directories, which take turns at each sample. ` +
    "The costs are medians, and the ratio is the geometric mean of the rounds' ratios. A cost is no regression if its whole interval is " +
    `at most ${TOLERANCE}, and otherwise a regression if the interval is above 1.`;
  return `${table(['cost', 'Steppe', 'baseline', 'ratio', '95 % interval', 'verdict'], rows)}\n\n${method}`;
}
