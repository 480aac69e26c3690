import { keyOf, KINDS, type Item, type Kind } from './item.js';

/** How well a text matches; lower is better. */
export const RANK = { exact: 0, prefix: 1, word: 2, part: 3, scattered: 4, none: 5 } as const;

/** Shorter texts would match too many IDs and, with gaps, too many names. */
const MIN_ID = 4;
const MIN_SCATTERED = 3;
const MAX_IN_GROUP = 6;
/** For a group that has the list to itself. */
const MAX_ALONE = 12;

/** Whether a text could begin an ID. */
export const isIdPrefix = (text: string): boolean => text.length >= MIN_ID && /^[\da-f][\da-f-]*$/i.test(text);

/** Whether a text could begin an IP address, with or without a port. */
export const isAddressPrefix = (text: string): boolean =>
  /^(\d{1,3}\.[\d.:]*|\[?[\da-f]{0,4}:[\da-f:.\]]*)$/i.test(text);

function isScatteredIn(name: string, text: string): boolean {
  let from = 0;
  for (const letter of text.replaceAll(' ', '')) {
    from = name.indexOf(letter, from) + 1;
    if (from === 0) return false;
  }
  return true;
}

/** @param text - in lower case, like the name */
function rankOfName(name: string, text: string): number {
  if (name === text) return RANK.exact;
  const at = name.indexOf(text);
  if (at === 0) return RANK.prefix;
  if (at > 0) return /[\p{L}\d]/u.test(name.charAt(at - 1)) ? RANK.part : RANK.word;
  if (text.includes(' ') && text.split(' ').every((word) => name.includes(word))) return RANK.part;
  return text.length >= MIN_SCATTERED && isScatteredIn(name, text) ? RANK.scattered : RANK.none;
}

export function rankOf({ title, aliases = [], ids = [], run }: Item, typed: string): number {
  const text = typed.toLowerCase();
  const best = Math.min(
    ...[title, ...aliases].map((name) => rankOfName(name.toLowerCase(), text)),
    ...(isIdPrefix(text) || isAddressPrefix(text) ? ids : []).map((id) =>
      id === text ? RANK.exact : id.startsWith(text) ? RANK.prefix : RANK.none,
    ),
  );
  // A typing error must not run an action.
  return best === RANK.scattered && run !== undefined ? RANK.none : best;
}

export interface Group {
  readonly kind: Kind;
  readonly items: readonly Item[];
  /** Whether matches were left out. */
  readonly hasMore?: boolean;
}

/** The matching items by kind, best first. Names that only have the letters in order appear if nothing else does. */
export function groupsOf(items: readonly Item[], text: string): readonly Group[] {
  const ranked = Array.from(new Map(items.map((item) => [keyOf(item), item])).values(), (item) => ({
    item,
    rank: rankOf(item, text),
  }));
  const worst = ranked.some(({ rank }) => rank < RANK.scattered) ? RANK.part : RANK.scattered;
  const sorted = ranked
    .filter(({ rank }) => rank <= worst)
    .toSorted(
      ({ item: a, rank: first }, { item: b, rank: second }) =>
        first - second ||
        KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind) ||
        Number(a.isPast ?? false) - Number(b.isPast ?? false) ||
        (b.at ?? 0) - (a.at ?? 0) ||
        a.title.length - b.title.length ||
        a.title.localeCompare(b.title, 'en'),
    )
    .map(({ item }) => item);
  const kinds = [...new Set(sorted.map(({ kind }) => kind))];
  const limit = kinds.length === 1 ? MAX_ALONE : MAX_IN_GROUP;
  return kinds.map((kind) => {
    const all = sorted.filter((item) => item.kind === kind);
    return { kind, items: all.slice(0, limit), hasMore: all.length > limit };
  });
}
