/** Highest number of processors that Linux supports. */
const MAX_CORES = 8_192;

/** Parses the numbers of processor cores in a list such as `0-3,7`; `undefined` if it is malformed. */
export function parseCores(text: string): readonly number[] | undefined {
  const cores = new Set<number>();
  for (const part of text.trim() === '' ? [] : text.split(',')) {
    const [, from, to = from] = /^\s*(\d{1,4})(?:-(\d{1,4}))?\s*$/.exec(part) ?? [];
    if (from === undefined || Number(from) > Number(to) || Number(to) >= MAX_CORES) return undefined;
    for (let core = Number(from); core <= Number(to); core += 1) cores.add(core);
  }
  return [...cores].toSorted((a, b) => a - b);
}

/** Writes the numbers of processor cores as a short list such as `0-3,7`. @param cores - in ascending order */
export function coresText(cores: readonly number[]): string {
  const ranges: [first: number, last: number][] = [];
  for (const core of cores) {
    const range = ranges.at(-1);
    if (range?.[1] === core - 1) range[1] = core;
    else ranges.push([core, core]);
  }
  return ranges.map(([first, last]) => (first === last ? `${first}` : `${first}-${last}`)).join(',');
}
