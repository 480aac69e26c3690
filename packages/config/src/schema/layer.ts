/**
 * The settings of one source by their TypeScript names; omitted settings are absent. Blocks are nested layers, and named
 * blocks are lists of {@link NamedLayer}.
 */
export type Layer = Readonly<Record<string, unknown>>;

export interface NamedLayer {
  readonly name: string;
  readonly settings: Layer;
}

/** The paths of all settings and blocks in layers, with dots between their names. */
export function pathsIn(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(pathsIn);
  if (typeof value !== 'object' || value === null) return [];
  const entries = 'settings' in value && 'name' in value ? [[value.name, value.settings]] : Object.entries(value);
  return entries.flatMap(([key, inner]) => [String(key), ...pathsIn(inner).map((path) => `${String(key)}.${path}`)]);
}
