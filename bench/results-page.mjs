// Keeps the raw results in bench/results, and derives the tables of the manual from them, so that the two cannot disagree.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { TABLES } from './figures.mjs';

const RESULTS = 'bench/results';
/** Each page, with the path from it to the results. */
const PAGES = { 'README.md': RESULTS, 'docs/benchmarks.md': `../${RESULTS}` };
const GENERATED = /(?<=<!-- generated: (\S+) -->\n)[^]*?(?=<!-- end -->)/g;
/** Begins a paragraph that withdraws the table above it. The pages show the paragraph instead, until the benchmark runs again. */
const OUTDATED = '**Outdated.** ';
/** Differences below this factor are within the noise of a run. */
const NOISE = 1.1;

/** Replaces the result of one benchmark in the repository at `root`. */
export function saveResult(root, name, result, machine) {
  const origin = `Measured with \`npm run bench -- ${name}\` on ${machine}.`;
  writeFileSync(join(root, RESULTS, `${name}.md`), `# ${name}\n\n${origin}\n\n${result.trimEnd()}\n`);
}

/** Rewrites the generated tables, and removes results whose benchmark is not among `names`. */
export function updatePages(root, names) {
  const results = new Map();
  for (const name of readdirSync(join(root, RESULTS)).map((file) => basename(file, '.md'))) {
    const file = join(root, RESULTS, `${name}.md`);
    if (names.includes(name)) results.set(name, readFileSync(file, 'utf8'));
    else rmSync(file);
  }
  for (const [page, directory] of Object.entries(PAGES)) {
    const link = (text, name) => `[${text}](${directory}/${name}.md)`;
    const render = (name) =>
      name === 'machines' ? machineTable(results, link) : figureTable(TABLES[name], results, link);
    const text = readFileSync(join(root, page), 'utf8');
    writeFileSync(
      join(root, page),
      text.replaceAll(GENERATED, (_, name) => `${render(name)}\n`),
    );
  }
}

function machineTable(results, link) {
  const machines = new Map();
  for (const [name, result] of results) {
    const [, machine] = /^Measured with `[^`]*` on (.*)\.$/m.exec(result);
    machines.set(machine, [...(machines.get(machine) ?? []), link(name, name)]);
  }
  return markdownTable(
    ['Machine', 'Raw results'],
    Array.from(machines, ([machine, links]) => [machine, links.join(', ')]),
  );
}

function figureTable({ peer, figures }, results, link) {
  const rows = [];
  const notes = new Set();
  for (const figure of figures) {
    const measured = findMeasurement(results.get(figure.benchmark) ?? '', figure);
    if (measured?.note !== undefined) notes.add(measured.note);
    // A missing figure keeps its row, so that a loss cannot disappear unnoticed.
    else if (measured === undefined) rows.push([figure.workload, 'not measured', ...(peer ? ['', ''] : [''])]);
    else {
      const [ours, theirs] = measured.values;
      const rest = peer ? [formatValue(theirs, figure), verdict(ours, theirs, figure)] : [measured.budget];
      rows.push([figure.workload, link(formatValue(ours, figure), figure.benchmark), ...rest]);
    }
  }
  const head = ['Workload', 'Steppe', ...(peer ? [peer, 'Steppe is'] : ['Budget'])];
  return [markdownTable(head, rows), ...notes].join('\n\n');
}

/** Looks for the first table of a result that has a number in each of the figure's columns. */
function findMeasurement(result, { row, columns = ['Steppe', 'Nomad'] }) {
  const blocks = result.trimEnd().split('\n\n');
  for (const [position, block] of blocks.entries()) {
    const [head, ...rows] = block.split('\n').map(splitCells);
    const cells = rows.find(([label]) => label === row) ?? [];
    const values = columns.map((column) => cells[head.indexOf(column)] ?? '');
    if (values.some((value) => Number.isNaN(parseNumber(value)))) continue;
    const next = blocks[position + 1] ?? '';
    const note = next.startsWith(OUTDATED) ? next.slice(OUTDATED.length) : undefined;
    return { values, budget: cells[head.indexOf('budget')] || '–', note };
  }
  return undefined;
}

function verdict(ourValue, theirValue, { isRate = false }) {
  const [ours, theirs] = [ourValue, theirValue].map(parseNumber);
  const factor = Math.max(ours, theirs) / Math.min(ours, theirs);
  const hasFactor = ours > 0 && theirs > 0 && Number.isFinite(factor);
  if (ours === theirs || (hasFactor && factor < NOISE)) return 'about the same';
  const word = (isRate ? ours > theirs : ours < theirs) ? 'better' : 'worse';
  return hasFactor ? `${Number(factor.toPrecision(2))} × ${word}` : word;
}

const parseNumber = (cell) => (cell.startsWith('never') ? Infinity : Number.parseFloat(cell.replaceAll(',', '')));

function formatValue(cell, { unit }) {
  const grouped = cell.replaceAll(/(?<![\d.])\d{4,}/g, (digits) => Number(digits).toLocaleString('en-US'));
  return unit === undefined ? grouped : `${grouped} ${unit}`;
}

const splitCells = (line) =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());

const markdownTable = (head, rows) =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
