import { SystemClock, type Clock } from '@steppe/runtime';
import { encodeJson } from '@steppe/values';

/** The JSON of about 20,000 allocations. */
const MAX_LENGTH = 48 * 1_024 * 1_024;
/** A full cache is kept for this long. Evicting at once would give a list that is larger than the cache no hit at all. */
const MIN_AGE_MS = 30_000;

type View<Row> = (row: Row) => unknown;

/** A row as a view shows it. */
export class CachedItem {
  readonly toJSON: () => unknown;
  /** The compact JSON. */
  readonly encode: () => string;

  constructor(toJSON: () => unknown, encode: () => string) {
    this.toJSON = toJSON;
    this.encode = encode;
  }
}

/**
 * Keeps the JSON of rows for as long as they exist, so that a list costs little for the rows that have not changed,
 * whatever its filter and its page are. Rows never change: a write replaces them.
 */
export class RowTexts {
  readonly #maxLength: number;
  readonly #clock: Pick<Clock, 'monotonic'>;
  #byView = new WeakMap<object, WeakMap<object, string>>();
  /** It includes the rows that have been replaced since the cache was last emptied. */
  #length = 0;
  #emptiedMs: number;

  constructor(maxLength: number, clock: Pick<Clock, 'monotonic'>) {
    this.#maxLength = maxLength;
    this.#clock = clock;
    this.#emptiedMs = clock.monotonic();
  }

  /** @param view - must depend on nothing but the row */
  cached<Row extends object>(view: View<Row>): (row: Row) => CachedItem {
    return (row) =>
      new CachedItem(
        () => view(row),
        () => this.#byView.get(view)?.get(row) ?? this.#add(view, row),
      );
  }

  /** Like {@link cached}, for a view that also depends on a few flags. */
  cachedByFlags<Row extends object, Flags extends Readonly<Record<keyof Flags, boolean>>>(
    view: (row: Row, flags: Flags) => unknown,
  ): (flags: Flags) => (row: Row) => CachedItem {
    const views = new Map<string, (row: Row) => CachedItem>();
    return (flags) => {
      const key = JSON.stringify(flags);
      const shown = views.get(key) ?? this.cached((row: Row) => view(row, flags));
      views.set(key, shown);
      return shown;
    };
  }

  #add<Row extends object>(view: View<Row>, row: Row): string {
    const text = encodeJson(view(row));
    if (this.#length + text.length > this.#maxLength) {
      if (this.#clock.monotonic() - this.#emptiedMs < MIN_AGE_MS) return text;
      [this.#byView, this.#length, this.#emptiedMs] = [new WeakMap(), 0, this.#clock.monotonic()];
    }
    this.#byView.set(view, (this.#byView.get(view) ?? new WeakMap<object, string>()).set(row, text));
    this.#length += text.length;
    return text;
  }
}

/** All lists share one cache, because the memory belongs to the process. */
export const ROW_TEXTS = new RowTexts(MAX_LENGTH, new SystemClock());
