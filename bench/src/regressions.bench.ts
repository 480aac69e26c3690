// Compares the main paths with another build of Steppe, and marks those that have become slower.
import { steppePath } from '@steppe/test/kit';
import { prepareBaseline } from './baseline-build.js';
import { measureCosts, type Costs } from './regressions/main-paths.js';
import { median, table } from './statistics.js';

const TIME_LIMIT_MS = 270_000;
const TOLERANCE = 1.1;

const formatCost = (value: number): string => value.toLocaleString('en', { maximumSignificantDigits: 3 });

function compareCost(name: string, ours: readonly Costs[], theirs: readonly Costs[]): readonly string[] {
  const valuesOf = (rounds: readonly Costs[]): number[] => rounds.map((costs) => costs[name] ?? Number.NaN);
  const [now, before] = [valuesOf(ours), valuesOf(theirs)];
  const ratio = median(now) / median(before);
  const ratios = now.map((value, round) => value / (before[round] ?? Number.NaN));
  return [
    name,
    formatCost(median(now)),
    formatCost(median(before)),
    ratio > TOLERANCE ? `**${ratio.toFixed(2)}: regression**` : ratio.toFixed(2),
    `${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)}`,
  ];
}

export async function run(): Promise<string> {
  const baseline = prepareBaseline();
  const [ours, theirs]: [Costs[], Costs[]] = [[], []];
  const builds = [
    { main: steppePath, rounds: ours },
    { main: baseline.main, rounds: theirs },
  ];
  const begunMs = performance.now();
  const hasTimeForRound = (): boolean => (performance.now() - begunMs) * (1 + 1 / ours.length) < TIME_LIMIT_MS;
  do {
    for (const { main, rounds } of builds) rounds.push(await measureCosts(main));
    builds.reverse();
  } while (hasTimeForRound());
  const rows = Object.keys(ours[0] ?? {}).map((name) => compareCost(name, ours, theirs));
  const method =
    `The baseline is the build of commit \`${baseline.commit}\`. Medians of ${ours.length} rounds, in which the builds take turns to go ` +
    'first. Each round starts new agents with data directories. A ratio below 1 is an improvement.';
  return `${table(['cost', 'Steppe', 'baseline', 'ratio', 'range of the rounds'], rows)}\n\n${method}`;
}
