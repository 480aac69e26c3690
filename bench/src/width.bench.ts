// Times every route and command that it can drive, beside Nomad, on a small region and on one that is 100 times larger.
import { hasNomad, NO_NOMAD } from './products.js';
import { median, table } from './statistics.js';
import { commandDrivers, FILES } from './width/command-drivers.js';
import type { Driver } from './width/driver.js';
import { readCommands, readRoutes } from './width/reference.js';
import { routeDrivers } from './width/route-drivers.js';
import { SMALL, WideRegion, type Samples } from './width/wide-region.js';

const LARGE = 100;
/** A time below this one has no budget. */
const NOTICED_MS = 10;
const BUDGET = 1.5;
/** Each use is repeated for `ms`, within these numbers of rounds. A call that takes `longMs` is not repeated. */
const ROUNDS = { ms: 150, least: 3, most: 15, longMs: 1_500 };
const ONLY = process.env['STEPPE_BENCH_ONLY'];

/** Such a run is printed, but not saved. */
export const isPartial = !hasNomad || ONLY !== undefined;

interface Timing {
  readonly name: string;
  readonly standIn: string | undefined;
  readonly scale: number;
  readonly oursMs: number;
  /** `undefined` if Nomad lacks the route or the command. */
  readonly theirsMs: number | undefined;
}

let calls = 0;

/** @returns the drivers of each route and command */
function driversOf(ids: Samples): ReadonlyMap<string, readonly Driver[]> {
  const all = [
    ...readRoutes().map((route) => [route, routeDrivers(route, ids)] as const),
    ...readCommands().map((command) => [command.name, commandDrivers(command, ids)] as const),
  ];
  return new Map(all.filter(([name]) => new RegExp(ONLY ?? '').test(name)));
}

/** The products take turns. The first call of each is not timed. @returns the median, or the reason of a failure */
async function timeInTurns(turns: readonly (readonly [WideRegion, Driver])[]): Promise<readonly (number | string)[]> {
  const results = turns.map((): number[] | string => []);
  let begunMs = 0;
  for (let round = 0; round <= ROUNDS.most; round += 1) {
    if (round === 1) begunMs = performance.now();
    if (round > ROUNDS.least && performance.now() - begunMs > ROUNDS.ms) break;
    for (const [at, [region, driver]] of turns.entries()) {
      const times = results[at] ?? '';
      if (typeof times === 'string' || (times[0] ?? 0) > ROUNDS.longMs) continue;
      const { status, text, ms } = await driver.run(region, (calls += 1));
      if (status !== 200 && status !== 204) results[at] = `${status || ''} ${text.split('\n')[0]}`.trim().slice(0, 80);
      else if (round > 0 || ms > ROUNDS.longMs) times.push(ms);
    }
    if (typeof results[0] === 'string') break;
  }
  return results.map((times) => (typeof times === 'string' ? times : median(times)));
}

async function measure(
  regions: readonly WideRegion[],
  scale: number,
  undriven: Map<string, string>,
): Promise<Timing[]> {
  const drivers: ReadonlyMap<string, readonly Driver[]>[] = [];
  for (const region of regions) drivers.push(driversOf(await region.growTo(scale)));
  const timings: Timing[] = [];
  for (const [subject, own] of drivers[0] ?? []) {
    if (own.length === 0) undriven.set(`\`${subject}\``, '');
    for (const [use, driver] of own.entries()) {
      const turns = regions.map((region, at) => [region, drivers[at]?.get(subject)?.[use] ?? driver] as const);
      const [ours = '', theirs] = await timeInTurns(turns);
      const { name, standIn } = driver;
      process.stderr.write(
        `${name}, ${scale}: ${[ours, theirs].map((ms) => (typeof ms === 'number' ? msText(ms) : ms)).join(' / ')}\n`,
      );
      const theirsMs = typeof theirs === 'number' ? theirs : undefined;
      if (typeof ours === 'string') undriven.set(name, ours);
      else timings.push({ name, standIn, scale, oursMs: ours, theirsMs });
    }
  }
  return timings;
}

const ratioOf = ({ oursMs, theirsMs = Number.POSITIVE_INFINITY }: Timing): number => oursMs / theirsMs;
const msText = (ms: number | undefined): string =>
  ms === undefined ? '–' : `${Number(ms.toPrecision(3)).toLocaleString('en')} ms`;

function timingTable(rows: readonly Timing[], all: readonly Timing[]): string {
  const cells = rows
    .toSorted((a, b) => ratioOf(b) - ratioOf(a) || b.oursMs - a.oursMs)
    .map((row) => {
      const { name, standIn, scale, oursMs, theirsMs } = row;
      const growth = oursMs / (all.find((each) => each.name === name && each.scale === 1)?.oursMs ?? Number.NaN);
      const mark = (text: string, isMissed: boolean): string => (isMissed ? `**${text}**` : text);
      return [
        `${name}, ${scale === 1 ? 'small' : 'large'}`,
        msText(oursMs),
        `${msText(theirsMs)}${standIn === undefined ? '' : ` for \`${standIn}\``}`,
        theirsMs === undefined ? '–' : mark(ratioOf(row).toFixed(2), oursMs >= NOTICED_MS && ratioOf(row) > BUDGET),
        scale === 1 ? '–' : mark(growth.toFixed(1), growth > LARGE),
      ];
    });
  return table(['measurement', 'Steppe', 'Nomad', 'ratio', 'growth'], cells);
}

const METHOD =
  `Each region has ACLs and HTTPS, one agent with both roles and one client agent. The small one has ${SMALL.nodes} simulated nodes, ${SMALL.jobs} jobs, ${SMALL.allocations} allocations, ` +
  `${SMALL.variables} variables, and ${SMALL.others} each of namespaces, node pools, policies, roles and tokens. A task on each real node has a log and a file of ${SMALL.megabytes} MB, and a directory of ${SMALL.files} files. ` +
  `The large region has ${LARGE} times as much of each. Steppe also runs one app, and its simulated nodes report their allocations, while Nomad's stay pending. ` +
  `The products take turns, and each figure is the median of ${ROUNDS.least} to ${ROUNDS.most} calls after a first one, or one call if that takes over ${ROUNDS.longMs / 1_000} s. Requests keep their connection, and commands write to a file. ` +
  `\`FAR\` and "forwarded" mean the allocation on the client agent. Growth is the time in the large region over that in the small one. Bold marks a ratio over ${BUDGET} from ${NOTICED_MS} ms on, and a growth over ${LARGE}.`;

export async function run(): Promise<string> {
  const regions = [new WideRegion('Steppe'), ...(hasNomad ? [new WideRegion('Nomad')] : [])];
  const undriven = new Map<string, string>();
  try {
    for (const region of regions) {
      await region.start();
      for (const [name, text] of Object.entries(FILES)) region.write(name, text);
    }
    const deployed = await regions[0]?.run(['deploy', 'shop']);
    if (deployed?.status !== 200) process.stderr.write(`the app was not deployed: ${deployed?.text}\n`);
    const all = [...(await measure(regions, 1, undriven)), ...(await measure(regions, LARGE, undriven))];
    const compared = all.filter(({ theirsMs }) => theirsMs !== undefined);
    const section = (title: string, rows: readonly Timing[]): string => `${title}\n\n${timingTable(rows, all)}`;
    const unknown = [...undriven].filter(([, reason]) => reason === '').map(([name]) => name);
    const failed = [...undriven].filter(([, reason]) => reason !== '').map(([name, reason]) => `${name} (${reason})`);
    return [
      METHOD,
      section(
        `Steppe takes ${NOTICED_MS} ms or more:`,
        compared.filter(({ oursMs }) => oursMs >= NOTICED_MS),
      ),
      section(
        'Steppe takes less:',
        compared.filter(({ oursMs }) => oursMs < NOTICED_MS),
      ),
      section(
        'Nomad lacks these, or refuses them in this region:',
        all.filter(({ theirsMs }) => theirsMs === undefined),
      ),
      `Steppe refuses these in this region: ${failed.join(', ')}.`,
      `The benchmark cannot drive these, because they never end, destroy the region, or need objects or arguments that it lacks: ${unknown.join(', ')}.`,
      ...(hasNomad ? [] : [NO_NOMAD]),
    ].join('\n\n');
  } finally {
    for (const region of regions) await region.stop();
  }
}
