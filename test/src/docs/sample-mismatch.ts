const OMITTED = '…';

/**
 * Compares a documented response with a real one. JSON must have the same fields and types, except where `…` stands for
 * further fields. Other text must begin with the same word, or with a date.
 * @returns the first difference, or `undefined`
 */
export function sampleMismatch(shown: string, real: string): string | undefined {
  if (/^(?:\{|\[\s*["{])/.test(shown)) {
    return valueMismatch(JSON.parse(shown.replaceAll(/(?<=[{,]\s*)…(?=\s*[,}])/g, '"…":0')), JSON.parse(real), '$');
  }
  return beginningOf(shown) === beginningOf(real) ? undefined : `the text is ${JSON.stringify(real.slice(0, 200))}`;
}

const beginningOf = (text: string): string => (/^(?:[\d-]+|\S*)/.exec(text)?.[0] ?? '').replaceAll(/\d/g, '0');

const kindOf = (value: unknown): string => (Array.isArray(value) ? 'array' : typeof value);

function valueMismatch(shown: unknown, real: unknown, path: string): string | undefined {
  if (shown === null && real === null) return undefined;
  if (shown === null || real === null || kindOf(shown) !== kindOf(real)) return `${path} is ${JSON.stringify(real)}`;
  if (Array.isArray(shown) && Array.isArray(real)) {
    return firstOf(shown.map((item) => itemMismatch(item, real, `${path}[]`)));
  }
  if (typeof shown !== 'object') return undefined;
  const [ours, theirs] = [new Map(Object.entries(shown)), new Map(Object.entries(real as object))];
  const isShortened = ours.delete(OMITTED);
  const extra = [...theirs.keys()].find((name) => !ours.has(name));
  if (extra !== undefined && !isShortened) return `${path}.${extra} is not shown`;
  return firstOf([...ours].map(([name, value]) => valueMismatch(value, theirs.get(name), `${path}.${name}`)));
}

/** Lists differ in length and order, so any real item may be the one that is shown. */
function itemMismatch(shown: unknown, real: readonly unknown[], path: string): string | undefined {
  const problems = real.map((item) => valueMismatch(shown, item, path));
  return problems.includes(undefined) ? undefined : (problems[0] ?? `${path} is empty`);
}

const firstOf = (problems: readonly (string | undefined)[]): string | undefined =>
  problems.find((problem) => problem !== undefined);
