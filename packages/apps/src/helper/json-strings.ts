/** The strings of a JSON object, or of one of its members. The helper has no library for schemas. */
export function parseStrings(text: string, member?: string): ReadonlyMap<string, string> {
  const whole: unknown = JSON.parse(text.trimStart());
  const entries: readonly [string, unknown][] = Object.entries(
    new Object(member === undefined ? whole : Reflect.get(new Object(whole), member)),
  );
  return new Map(entries.flatMap(([key, value]) => (typeof value === 'string' ? [[key, value]] : [])));
}
