// The state has room for a few hundred findings, of which no namespace can take all.
import { groups } from '../diagnosis/report.js';
import { digest, MAX_ENTRIES, type Entry, type Sighted } from './watch-state.js';

/** How many findings of one owner are followed one by one, by the number of all. */
const shareAt = (total: number): number => (total < 200 ? 120 : total < 260 ? 10 : 0);

/** Orders items so that their owners take turns. */
export const inTurns = <T extends { readonly owner: string }>(items: readonly T[]): readonly T[] =>
  groups(items, ({ owner }) => owner)
    .flatMap((group) => group.map((item, turn) => ({ item, turn })))
    .toSorted((a, b) => a.turn - b.turn)
    .map(({ item }) => item);

/** Replaces the new findings that exceed the share of their owner with one that counts them. */
export function withinShares(active: readonly Entry[], findings: readonly Sighted[]): readonly Sighted[] {
  const known = new Set(active.map(({ id }) => id));
  const counts = new Map(groups(active, ({ owner }) => owner).map((group) => [group[0].owner, group.length]));
  const admit = ({ id, owner }: Sighted, hasRoom: (count: number) => boolean): boolean => {
    if (known.has(id)) return true;
    const count = counts.get(digest(owner)) ?? 0;
    if (!hasRoom(count)) return false;
    known.add(id);
    counts.set(digest(owner), count + 1);
    return true;
  };
  const all = inTurns(findings);
  const single = all.filter((each) => admit(each, (count) => count < shareAt(known.size)));
  const excess = groups(
    all.filter(({ id }) => !known.has(id)),
    ({ owner }) => owner,
  ).map((group) => summary(group[0].owner, group));
  const summaries = excess.filter((each) => admit(each, () => known.size < MAX_ENTRIES - 1));
  const [first, ...rest] = excess.filter(({ id }) => !known.has(id));
  return [...single, ...summaries, ...(first === undefined ? [] : [summary('the region', [first, ...rest])])];
}

const summary = (owner: string, [first, ...others]: readonly [Sighted, ...Sighted[]]): Sighted => ({
  id: digest('more', owner),
  owner,
  check: first.check,
  severity: [first, ...others].some(({ severity }) => severity === 'critical') ? 'critical' : 'warning',
  holdMs: others.reduce((least, { holdMs }) => Math.min(least, holdMs), first.holdMs),
  subject: `more findings of ${owner}`,
  cause: `There are too many to follow one by one. These are ${others.length + 1}, such as ${first.subject}`,
  remedy: '`steppe doctor -json` lists all.',
});
