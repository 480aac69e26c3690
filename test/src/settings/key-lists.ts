/** Every name below every prefix; both are separated by white space. */
export const below = (prefixes: string, names: string): readonly string[] =>
  prefixes.split(/\s+/).flatMap((prefix) =>
    names
      .trim()
      .split(/\s+/)
      .map((name) => `${prefix}.${name}`),
  );
