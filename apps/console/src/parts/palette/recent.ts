import { KINDS, type Item } from './item.js';

const MAX_RECENT = 5;

/** An item as it is stored: without its status, which would go stale. */
type Stored = Required<Pick<Item, 'kind' | 'title' | 'details' | 'href'>> & { readonly region: string };

function isStored(value: unknown): value is Stored {
  const { kind, title, details, href, region } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return (
    KINDS.some((each) => each === kind) &&
    Array.isArray(details) &&
    [title, region, ...(details as readonly unknown[])].every((text) => typeof text === 'string') &&
    typeof href === 'string' &&
    /^\/(?![/\\])/.test(href)
  );
}

function decode(stored: string | null): readonly Stored[] {
  try {
    const all: unknown = JSON.parse(stored ?? '[]');
    return Array.isArray(all) ? all.filter(isStored) : [];
  } catch {
    return [];
  }
}

/** The items that were last opened in a region, latest first. */
export const recentIn = (stored: string | null, region: string): readonly Item[] =>
  decode(stored).filter((each) => each.region === region);

/** The stored list with another item. */
export function withRecent(
  stored: string | null,
  region: string,
  { kind, title, details = [], href = '' }: Item,
): string {
  const all = decode(stored);
  const here = all.filter((each) => each.region === region && (each.href !== href || each.title !== title));
  return JSON.stringify([
    { kind, title, details, href, region },
    ...here.slice(0, MAX_RECENT - 1),
    ...all.filter((each) => each.region !== region),
  ]);
}
