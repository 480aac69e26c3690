import { budgetCell, table } from './statistics.js';

type Limit = readonly [sign: '≤' | '≥', value: number];

/** One line of a comparison with Nomad. */
export interface ComparedValue<Timings> {
  readonly name: string;
  readonly valueOf: (timings: Timings) => number;
  readonly text: (value: number) => string;
  /** Budget for the ratio of Steppe's value to Nomad's; default: none. */
  readonly ratio?: Limit;
  /** Budget for Steppe's value; default: none. */
  readonly value?: Limit;
}

const isWithin = ([sign, limit]: Limit, value: number): boolean => (sign === '≤' ? value <= limit : value >= limit);

/** @param theirs - `undefined` if Nomad is not installed */
export function comparisonTable<Timings>(
  values: readonly ComparedValue<Timings>[],
  ours: Timings,
  theirs: Timings | undefined,
): string {
  const rows = values.map(({ name, valueOf, text, ratio, value }) => {
    const us = valueOf(ours);
    const them = theirs === undefined ? undefined : valueOf(theirs);
    const budgets = [
      ...(value === undefined ? [] : [{ text: `${value[0]} ${text(value[1])}`, isMet: isWithin(value, us) }]),
      ...(them === undefined || ratio === undefined
        ? []
        : [{ text: `${ratio[0]} ${ratio[1].toFixed(2)}`, isMet: isWithin(ratio, us / them) }]),
    ];
    return [
      name,
      text(us),
      them === undefined ? '' : text(them),
      them === undefined ? '' : (us / them).toFixed(2),
      budgets.map((budget) => budgetCell(budget.text, budget.isMet)).join('; '),
    ];
  });
  return table(['measurement', 'Steppe', 'Nomad', 'ratio', 'budget'], rows);
}
