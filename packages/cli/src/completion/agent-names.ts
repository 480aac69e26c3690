import type { ApiClient } from '@steppe/api';
import type { NameSource } from '@steppe/command-line';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { OBJECT_KINDS } from '../commands.js';
import { listNames } from '../shared/list-names.js';
import type { ObjectKind } from '../shared/object-kind.js';

/** The user is waiting, so a slow agent yields no candidates. */
const TIMEOUT_MS = 1_000;
/** More candidates than this are of no use. */
const MAX_CANDIDATES = 200;

/** Names of an agent's objects; none if the request times out or is denied. */
export const agentNames =
  (connect: () => ApiClient): NameSource =>
  (placeholder, start) =>
    withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, async (signal) => {
      // Without a first character, every object would be offered twice.
      const withNames = (kind: ObjectKind): readonly ObjectKind[] =>
        kind.byName === undefined || start === '' ? [kind] : [kind, { ...kind, isUuid: false, list: kind.byName.list }];
      const lists = kindsFor(placeholder)
        .flatMap(withNames)
        .map(async (kind) => {
          try {
            const { names, hasMore } = await listNames(connect(), kind, start, { pageSize: MAX_CANDIDATES, signal });
            // The shell inserts what all candidates have in common, which may not be true of the names on other pages.
            return hasMore && commonLength(names) > start.length ? [] : names;
          } catch {
            return [];
          }
        });
      return (await Promise.all(lists)).flat();
    });

/** Kinds of objects that a placeholder stands for. */
export function kindsFor(placeholder: string): readonly ObjectKind[] {
  if (placeholder.startsWith('id ')) return OBJECT_KINDS.filter(({ loadStatus }) => loadStatus !== undefined);
  const fitting = OBJECT_KINDS.filter(({ name }) => placeholder.startsWith(name));
  return fitting.filter(({ name }) => fitting.every((other) => other.name.length <= name.length));
}

/** Number of characters that all names begin with. */
function commonLength([first = '', ...others]: readonly string[]): number {
  let length = first.length;
  for (const other of others) while (!other.startsWith(first.slice(0, length))) length -= 1;
  return length;
}
