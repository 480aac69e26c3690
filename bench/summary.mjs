// The summary that opens docs/benchmarks.md. It is derived from the sections, so it cannot disagree with them.

/** Each line: its title, the section and the row that it is taken from, and whether a larger value is better. */
const HEADLINES = [
  ['Time until a submitted task runs', 'tasks', 'from registering a job until its task runs'],
  ['Time until a submitted container runs', 'containers', 'from registering a job until its container runs'],
  ['Short tasks finished per second', 'tasks', 'a job with 200 short tasks: tasks finished', true],
  ['Memory per running task', 'tasks', 'memory for each of 200 running tasks, without the task'],
  ['CPU time to plan 1,000 allocations', 'scheduler', 'binpack'],
  ['CPU time of a health request', 'http', '/v1/agent/health'],
  ['CPU time of a filtered list of 10,000 jobs', 'http', 'a changing filter that 100 rows pass'],
  ['Start of a development agent', 'start', 'time until the node of `agent -dev` is ready'],
  ['Memory of an idle agent', 'start', 'idle resident memory'],
  ['Leader failover', 'leader', 'time until the next leader has written, median of 6'],
  ['Writes per second on three servers', 'leader', 'acknowledged writes per second of 32 writers', true],
  ['Response time of a job registration', 'tasks', 'response to the registration of a job, idle agent'],
  ['Metrics requests per second', 'metrics', 'empty server, JSON', true],
  ['Time of a CLI command', 'start', 'time of `node status`'],
];

/** Differences below this factor are within the noise of a run. */
const NOISE = 1.1;

const cellsOf = (line) =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());

/** Steppe's and Nomad's value in the first table of the section that has both for this row. */
function valuesOf(section, row) {
  for (const table of section.split('\n\n')) {
    const [head = [], ...rows] = table.split('\n').map(cellsOf);
    const cells = rows.find(([name]) => name === row) ?? [];
    const values = ['Steppe', 'Nomad'].map((product) =>
      Number.parseFloat(cells[head.findIndex((title) => title.startsWith(product))]),
    );
    if (values.every((value) => value > 0)) return values;
  }
  return undefined;
}

function verdict(advantage) {
  const factor = Math.max(advantage, 1 / advantage);
  if (factor < NOISE) return 'about the same';
  return `${Number(factor.toPrecision(2))} × ${advantage > 1 ? 'better' : 'worse'}`;
}

/**
 * @param sections - the text of each section, by the name of its benchmark
 * @returns a table, or an empty string if nothing was measured beside Nomad
 */
export function summaryOf(sections) {
  const rows = HEADLINES.flatMap(([title, name, row, isRate = false]) => {
    const [ours, theirs] = valuesOf(sections.get(name) ?? '', row) ?? [];
    if (ours === undefined) return [];
    return `| ${title} | ${verdict(isRate ? ours / theirs : theirs / ours)} | [${name}](#${name}) |`;
  });
  return rows.length === 0
    ? ''
    : ['| Measurement | Steppe beside Nomad | Details |', '| --- | --- | --- |', ...rows].join('\n');
}
