import { OrderedMap, type RangeOptions } from './ordered-map.js';

type Entry<Row> = readonly [key: string, row: Row];

/** The rows that share a value, by primary key. Many values have one row, for which a map would be ten times as large. */
type Bucket<Row> = Entry<Row> | OrderedMap<Row>;

/** New rows by value and primary key; `undefined` removes the row from that value. */
export type IndexChanges<Row> = ReadonlyMap<string, ReadonlyMap<string, Row | undefined>>;

/**
 * An immutable secondary index. The position of a row is its value, a NUL and its key; in a unique index, only its
 * value. Positions are not stored, because they would take more memory than everything else.
 */
export class SecondaryIndex<Row> {
  readonly #buckets: OrderedMap<Bucket<Row>>;
  readonly #isUnique: boolean;

  constructor(isUnique: boolean, buckets: OrderedMap<Bucket<Row>> = OrderedMap.empty()) {
    this.#isUnique = isUnique;
    this.#buckets = buckets;
  }

  /** Rows with exactly this value, by key. */
  find(value: string): Generator<Row> {
    return rowsOf(this.#buckets.get(value));
  }

  /** Rows by position. */
  *ordered({ prefix = '', from, reverse = false }: RangeOptions = {}): Generator<Row> {
    const [valuePrefix, keyPrefix] = this.#split(prefix);
    const [fromValue, fromKey] = from === undefined ? [] : this.#split(from);
    const range = { prefix: valuePrefix, reverse, ...(fromValue === undefined ? {} : { from: fromValue }) };
    for (const [value, bucket] of this.#buckets.entries(range)) {
      if (keyPrefix !== undefined && value !== valuePrefix) continue;
      const start = value === fromValue && !this.#isUnique ? { from: fromKey ?? '' } : {};
      for (const [, row] of mapOf(bucket).entries({ prefix: keyPrefix ?? '', reverse, ...start })) yield row;
    }
  }

  apply(changes: IndexChanges<Row>): SecondaryIndex<Row> {
    if (changes.size === 0) return this;
    const buckets = this.#buckets.change((set, remove) => {
      for (const [value, rows] of changes) {
        const bucket = changed(this.#buckets.get(value), rows);
        if (bucket === undefined) remove(value);
        else set(value, bucket);
      }
    });
    return new SecondaryIndex(this.#isUnique, buckets);
  }

  #split(position: string): readonly [value: string, key?: string] {
    const end = this.#isUnique ? -1 : position.indexOf('\0');
    return end < 0 ? [position] : [position.slice(0, end), position.slice(end + 1)];
  }
}

function* rowsOf<Row>(bucket: Bucket<Row> | undefined): Generator<Row> {
  if (bucket instanceof OrderedMap) yield* bucket.values();
  else if (bucket !== undefined) yield bucket[1];
}

function mapOf<Row>(bucket: Bucket<Row> | undefined): OrderedMap<Row> {
  if (bucket instanceof OrderedMap) return bucket;
  return bucket === undefined ? OrderedMap.empty() : OrderedMap.empty<Row>().change((set) => set(...bucket));
}

function changed<Row>(
  bucket: Bucket<Row> | undefined,
  rows: ReadonlyMap<string, Row | undefined>,
): Bucket<Row> | undefined {
  const result = mapOf(bucket).change((set, remove) => {
    for (const [key, row] of rows) {
      if (row === undefined) remove(key);
      else set(key, row);
    }
  });
  if (result.size > 1) return result;
  const [only] = result.entries();
  return only;
}
