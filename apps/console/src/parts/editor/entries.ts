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

/** Whether a newer version of the values has changed one of the user's fields in another way. */
export function collide(changes: readonly Difference[], entries: Entries): boolean {
  const current = new Map(Object.entries(entries));
  return changes.some(({ key, before, after }) => current.get(key) !== before && current.get(key) !== after);
}

/** Applies a user's changes to a newer version of the values. */
export function rebased(changes: readonly Difference[], entries: Entries): Entries {
  const result = new Map(Object.entries(entries));
  for (const { key, after } of changes) {
    if (after === undefined) result.delete(key);
    else result.set(key, after);
  }
  return Object.fromEntries(result);
}
