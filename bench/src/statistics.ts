export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1
    ? (sorted[middle] ?? Number.NaN)
    : ((sorted[middle - 1] ?? 0) + (sorted[middle] ?? 0)) / 2;
}

/** The budget as a table cell, marked if the measurement missed it. */
export const budgetCell = (budget: string, isMet: boolean): string => (isMet ? budget : `**${budget}: missed**`);

/** A Markdown table. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/** Student's t for 95 %, by degrees of freedom. Beyond these, it is close to 1.96 + 2.5 / degrees. */
const T = [Number.POSITIVE_INFINITY, 12.71, 4.3, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26, 2.23];

/** The mean of at least two samples, and half the width of its 95 % confidence interval. */
export function estimate(samples: readonly number[]): { readonly mean: number; readonly margin: number } {
  const degrees = samples.length - 1;
  const mean = samples.reduce((sum, each) => sum + each, 0) / samples.length;
  const variance = samples.reduce((sum, each) => sum + (each - mean) ** 2, 0) / degrees;
  return { mean, margin: (T[degrees] ?? 1.96 + 2.5 / degrees) * Math.sqrt(variance / samples.length) };
}
