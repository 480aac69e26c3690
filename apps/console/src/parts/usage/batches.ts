/** The limit of the usage routes. */
const MAX_IDS = 100;
/** Proxies commonly refuse request lines above 8 kB. */
const MAX_QUERY_LENGTH = 6_000;

/** Splits IDs into as few groups as fit into the query of one request each. */
export function batchesOf(ids: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  let length = 0;
  for (const id of new Set(ids)) {
    const more = new URLSearchParams({ id }).toString().length + 1;
    const last = batches.at(-1);
    if (last !== undefined && last.length < MAX_IDS && length + more <= MAX_QUERY_LENGTH) {
      last.push(id);
      length += more;
    } else {
      batches.push([id]);
      length = more;
    }
  }
  return batches;
}
