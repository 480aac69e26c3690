import type { PlacementCause } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import { editDistance } from '@steppe/values/internal';

const MAX_NAME = 64;
const MAX_LISTED = 6;
const MAX_MESSAGE = 500;
/** Number of known names that a suggestion is chosen from. */
const MAX_COMPARED = 100;

export const clipped = (text: string, max = MAX_MESSAGE): string =>
  text.length > max ? `${text.slice(0, max).replace(/\p{Surrogate}$/u, '')}...` : text;

/** Bounds and escapes a name, which comes from a job or a node. */
export const quoted = (name: string, max = MAX_NAME): string => goQuote(clipped(name, max));

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

/** Lists the first few distinct names. */
export function listed(names: Iterable<string>): string {
  const all = [...new Set(names)].toSorted();
  const shown = all.slice(0, MAX_LISTED).map((name) => quoted(name));
  return all.length > MAX_LISTED ? `${shown.join(', ')} and ${all.length - MAX_LISTED} more` : shown.join(', ');
}

/** A sentence to append if a name looks like a misspelling of a known one; otherwise empty. */
export function suggestion(name: string, known: Iterable<string>): string {
  const names = new Set(known);
  if (name.length > MAX_NAME || names.has(name)) return '';
  const [best] = [...names]
    .filter((each) => Math.abs(each.length - name.length) <= 2)
    .slice(0, MAX_COMPARED)
    .map((each) => ({ each, distance: editDistance(name.toLowerCase(), each.toLowerCase()) }))
    .filter(({ distance }) => distance <= (name.length > 4 ? 2 : 1))
    .toSorted((a, b) => a.distance - b.distance);
  return best === undefined ? '' : `. Did you mean ${quoted(best.each)}?`;
}

/** @param aboutNodes - replaces the message for readers of nodes */
export const causeOf = (kind: string, nodes: number, message: string, aboutNodes = message): PlacementCause => ({
  kind,
  nodes,
  message: clipped(message),
  ...(aboutNodes !== message && { details: [{ message: clipped(aboutNodes), isAboutNodes: true, namespace: '' }] }),
});

/** A cause about something that nodes lack. Readers of nodes also learn what they have instead. */
export function lackOf(
  kind: string,
  nodes: number,
  message: string,
  wanted: string,
  offered: readonly string[],
): PlacementCause {
  const instead = offered.length === 0 ? '' : `; available there: ${listed(offered)}${suggestion(wanted, offered)}`;
  return causeOf(kind, nodes, message, `${message}${instead}`);
}
