/**
 * Creates a filter from `telemetry.prefix_filter` and `filter_default`: the longest matching prefix decides.
 * @param prefixes - begin with `+` for metrics to keep, and `-` for metrics to drop
 */
export function metricFilter(prefixes: readonly string[], keepsOthers: boolean): (name: string) => boolean {
  const rules = prefixes
    .map((rule) => ({ prefix: rule.slice(1), keeps: rule.startsWith('+') }))
    .toSorted((a, b) => b.prefix.length - a.prefix.length);
  const known = new Map<string, boolean>();
  return (name) => {
    let keeps = known.get(name);
    if (keeps === undefined) {
      keeps = rules.find(({ prefix }) => name.startsWith(prefix))?.keeps ?? keepsOthers;
      known.set(name, keeps);
    }
    return keeps;
  };
}
