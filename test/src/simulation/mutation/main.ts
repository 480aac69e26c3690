// `npm run mutate:scheduler`: plants small faults, and reports which of them survive the fixed seeds and the regression histories.
import { randomInt } from 'node:crypto';
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { SeededRandom } from '@steppe/runtime/simulation';
import { errorMessage } from '@steppe/values';
import { LEARNED_FILE, readFixedHistories, SEEDS_FILE } from '../fixed-histories.js';
import { generate } from '../generate.js';
import { formatHistory, type History } from '../history.js';
import { integerOption } from '../options.js';
import { shrink } from '../shrink.js';
import { chooseSeeds } from './choose-seeds.js';
import type { Verdict } from './fault-thread.js';
import { findFaults, type Fault } from './faults.js';
import { bundle, inThreads, Runner } from './runner.js';

const USAGE = `Usage: npm run mutate:scheduler -- [options]

  --faults N     the size of the sample (default: 60)
  --seed SEED    decides the sample (default: random)
  --only REGEXP  takes the sample from the places whose "path:line" matches
  --learn N      tries N other seeds on the survivors, and saves the histories that catch one
  --choose N     instead, chooses the fixed seeds among N that begin at SEED`;

/** The code that decides what runs where and when. */
const SUBJECTS = [
  /^scheduler\/src\/(blocked|core|csi|deployments|evaluation|feasibility|generic|placement|plan|rank|reconcile|resources|system)\//,
  /^scheduler\/src\/leader\/eval-feed/,
  /^region\/src\/(restarts|launches\/periodic-launcher|csi\/(attachment|claims))/,
  /^region\/src\/nodes\/(alloc-|drain|node-drainer|node-evaluations|node-feasibility)/,
];
const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const SIMULATION = join(ROOT, 'test/src/simulation');
const BUNDLE = join(ROOT, `test/.cache/mutation/${process.pid}.mjs`);
/** The budget of the fixed seeds. */
const MAX_COMMITS = 27_000;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const placeOf = ({ file, line }: Fault): string => `${relative(join(ROOT, 'packages'), file)}:${line}`;

function sample(size: number, seed: number, only: RegExp): readonly Fault[] {
  const random = new SeededRandom(seed);
  const all = ['scheduler/src', 'region/src']
    .flatMap((directory) =>
      readdirSync(join(ROOT, 'packages', directory), { recursive: true, encoding: 'utf8' }).map(
        (name) => `${directory}/${name}`,
      ),
    )
    .filter((path) => /\/[\w-]+\.ts$/.test(path) && SUBJECTS.some((each) => each.test(path)))
    .toSorted()
    .map((path) => join(ROOT, 'packages', path))
    .flatMap((file) => findFaults(file, readFileSync(file, 'utf8')))
    .filter((fault) => only.test(placeOf(fault)));
  const shuffled = all.map((fault) => ({ fault, rank: random.next() })).toSorted((a, b) => a.rank - b.rank);
  print(`Planting ${Math.min(size, all.length)} of ${all.length} possible faults, with --seed ${seed}`);
  return shuffled.slice(0, size).map(({ fault }) => fault);
}

/** Runs seeds without a fault, and keeps those that would notice the most. */
async function choose(count: number, from: number, runners: readonly Runner[]): Promise<void> {
  const seeds = Array.from({ length: count }, (_, at) => from + at);
  const candidates = await inThreads(runners, seeds, async (seed, runner) => {
    const history = generate(seed);
    const { promise, commits, effective, reached } = await runner.run({ history });
    if (promise !== undefined) print(`Seed ${seed} fails: ${promise}`);
    if (promise !== undefined) process.exitCode = 1;
    return promise === undefined ? [{ seed, commits, covers: [...effective, ...reached, ...history.features] }] : [];
  });
  const chosen = chooseSeeds(candidates.flat(), MAX_COMMITS);
  writeFileSync(join(SIMULATION, SEEDS_FILE), `${JSON.stringify(chosen)}\n`);
  print(`Saved ${chosen.length} of ${count} seeds in ${SEEDS_FILE}. Run \`npm run format\`.`);
}

interface Baseline extends Verdict {
  readonly history: History;
}

async function baselineOf(histories: readonly History[], runners: readonly Runner[]): Promise<readonly Baseline[]> {
  const all = await inThreads(runners, histories, async (history, runner) => ({
    history,
    ...(await runner.run({ history })),
  }));
  const broken = all.find(({ promise }) => promise !== undefined);
  if (broken !== undefined) throw new Error(`Seed ${broken.history.seed} fails without a fault: ${broken.promise}`);
  return all.toSorted((a, b) => a.commits - b.commits);
}

/** Shrinks and saves the first history that catches a fault. @returns whether there is one */
async function learn(fault: number, others: readonly Baseline[], runner: Runner): Promise<boolean> {
  const catches = async (history: History): Promise<boolean> =>
    (await runner.run({ history, fault })).promise !== undefined &&
    (await runner.run({ history })).promise === undefined;
  for (const { history, effective } of others) {
    if (!effective.has(fault) || !(await catches(history))) continue;
    appendFileSync(join(SIMULATION, LEARNED_FILE), formatHistory(await shrink(history, catches)));
    return true;
  }
  return false;
}

async function measure(
  faults: readonly Fault[],
  otherSeeds: readonly number[],
  runners: readonly Runner[],
): Promise<void> {
  const { seeds, regressions, learned } = readFixedHistories(SIMULATION);
  const baseline = await baselineOf(
    [...regressions.map(([, each]) => each), ...learned, ...seeds.map(generate)],
    runners,
  );
  const others = await baselineOf(otherSeeds.map(generate), runners);
  const judge = async (id: number, runner: Runner): Promise<readonly [outcome: string, detail: string]> => {
    const affected = baseline.filter(({ effective }) => effective.has(id));
    let changed = 0;
    for (const { history, writes } of affected) {
      const verdict = await runner.run({ history, fault: id });
      if (verdict.promise !== undefined) return ['caught', verdict.promise];
      if (verdict.writes !== writes) changed += 1;
    }
    if (await learn(id, others, runner)) return ['survived, and is caught from now on', ''];
    if (affected.length === 0) return ['survived, and changed no value', ''];
    return changed === 0
      ? ['survived, and changed no write', `${affected.length} histories`]
      : ['survived', `${changed} histories differ`];
  };
  const outcomes = await inThreads(runners, [...faults.entries()], async ([id, fault], runner) => {
    const [outcome, detail] = await judge(id, runner);
    print(`${outcome}${detail && ` (${detail})`}: ${placeOf(fault)}, ${fault.kind}: ${fault.description}`);
    return outcome;
  });
  print('');
  for (const outcome of new Set(outcomes.toSorted()))
    print(`${String(outcomes.filter((each) => each === outcome).length).padStart(5)}  ${outcome}`);
}

const runners = Array.from({ length: availableParallelism() }, () => new Runner(BUNDLE));
try {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    options: { faults: text, seed: text, only: text, learn: text, choose: text, help: { type: 'boolean', short: 'h' } },
  });
  if (values.help === true) print(USAGE);
  else {
    const seed = integerOption(values, 'seed', randomInt(1, 2 ** 30));
    const candidates = values.choose === undefined ? undefined : integerOption(values, 'choose', 1, 100_000);
    if (candidates && (values.faults ?? values.only ?? values.learn) !== undefined)
      throw new RangeError('--choose plants all faults, and takes only --seed');
    const faults = sample(
      candidates ? Infinity : integerOption(values, 'faults', 60),
      seed,
      new RegExp(values.only ?? ''),
    );
    if (faults.length === 0) throw new RangeError('--only matches no place');
    await bundle(join(SIMULATION, 'mutation/fault-thread.ts'), BUNDLE, faults);
    const others = Array.from(
      { length: values.learn === undefined ? 0 : integerOption(values, 'learn', 1, 100_000) },
      (_, at) => seed + at,
    );
    await (candidates ? choose(candidates, seed, runners) : measure(faults, others, runners));
  }
} catch (error) {
  process.stderr.write(`${errorMessage(error)}\n\n${USAGE}\n`);
  process.exitCode = 2;
}
await Promise.all(runners.map((runner) => runner.stop()));
rmSync(BUNDLE, { force: true });
