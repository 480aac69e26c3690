/** Registered names by their lower-case form; DNS cannot tell apart those that differ only in case. */
export type Names = ReadonlyMap<string, readonly string[]>;

export function byLowerCase(names: readonly string[]): Names {
  const grouped = new Map<string, string[]>();
  for (const name of names) {
    const key = name.toLowerCase();
    const spellings = grouped.get(key) ?? [];
    spellings.push(name);
    grouped.set(key, spellings);
  }
  return grouped;
}
