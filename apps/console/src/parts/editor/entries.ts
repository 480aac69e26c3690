/** The values of a form, by the names of its fields. */
export type Entries = Readonly<Record<string, string | boolean>>;

/** A field whose values differ. A value is `undefined` where the field is missing. */
export interface Difference {
  readonly key: string;
  readonly before: string | boolean | undefined;
  readonly after: string | boolean | undefined;
}

export function differences(before: Entries, after: Entries): readonly Difference[] {
  const [old, current] = [before, after].map((entries) => new Map(Object.entries(entries)));
  return [...new Set([...Object.keys(before), ...Object.keys(after)])]
    .map((key) => ({ key, before: old?.get(key), after: current?.get(key) }))
    .filter((each) => each.before !== each.after);
}

/**
 * Applies a user's changes to a newer version of the values.
 * @returns `undefined` if that version has changed one of the same fields in another way, which this would undo
 */
export function rebased(changes: readonly Difference[], entries: Entries): Entries | undefined {
  const result = new Map(Object.entries(entries));
  for (const { key, before, after } of changes) {
    if (result.get(key) !== before && result.get(key) !== after) return undefined;
    if (after === undefined) result.delete(key);
    else result.set(key, after);
  }
  return Object.fromEntries(result);
}
