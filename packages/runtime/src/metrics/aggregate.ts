/** Number of values that an aggregate retains for quantiles. */
const MAX_VALUES = 256;

/** Distribution of the values of one series within an interval. */
export class Aggregate {
  count = 0;
  sum = 0;
  sumOfSquares = 0;
  min = Number.POSITIVE_INFINITY;
  max = Number.NEGATIVE_INFINITY;
  /** Every `#step`th value, so that they represent the whole interval. */
  #values: number[] = [];
  #step = 1;
  readonly #hasQuantiles: boolean;

  constructor({ hasQuantiles }: { readonly hasQuantiles: boolean }) {
    this.#hasQuantiles = hasQuantiles;
  }

  add(value: number): void {
    if (this.#hasQuantiles && this.count % this.#step === 0) this.#remember(value);
    this.count += 1;
    this.sum += value;
    this.sumOfSquares += value * value;
    if (value < this.min) this.min = value;
    if (value > this.max) this.max = value;
  }

  get stddev(): number {
    if (this.count < 2) return 0;
    const variance = (this.count * this.sumOfSquares - this.sum * this.sum) / (this.count * (this.count - 1));
    return Math.sqrt(Math.max(0, variance));
  }

  /** The sampled values, each with its weight. */
  get weighted(): readonly (readonly [value: number, weight: number])[] {
    return this.#values.map((value) => [value, this.#step]);
  }

  #remember(value: number): void {
    if (this.#values.length === MAX_VALUES) {
      this.#values = this.#values.filter((_, i) => i % 2 === 0);
      this.#step *= 2;
      if (this.count % this.#step !== 0) return;
    }
    this.#values.push(value);
  }
}

const QUANTILES = [0.5, 0.9, 0.99] as const;

/** The median, and the 90th and 99th percentiles, of several aggregates; `NaN` without values. */
export function quantiles(aggregates: readonly Aggregate[]): Readonly<Record<string, number>> {
  const values = aggregates.flatMap(({ weighted }) => weighted).toSorted(([a], [b]) => a - b);
  const total = values.reduce((sum, [, weight]) => sum + weight, 0);
  const found: Record<string, number> = {};
  let seen = 0;
  let next = 0;
  for (const [value, weight] of values) {
    seen += weight;
    for (
      let quantile = QUANTILES[next];
      quantile !== undefined && seen >= quantile * total;
      quantile = QUANTILES[next]
    ) {
      found[quantile] = value;
      next += 1;
    }
  }
  for (const quantile of QUANTILES) found[quantile] ??= Number.NaN;
  return found;
}
