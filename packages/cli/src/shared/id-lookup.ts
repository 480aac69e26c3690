import { goQuote } from '@steppe/values';

interface Identified {
  readonly ID: string;
}

/** A kind of object that can be found by an ID prefix. */
interface Kind<T extends Identified> {
  /** Lists the objects whose ID starts with a prefix. */
  readonly list: (prefix: string) => Promise<readonly T[]>;
  /** Name of the kind in messages, such as `node`. */
  readonly one: string;
  readonly many: string;
  /** Message if nothing matches; by default it names the kind and the prefix. */
  readonly none?: string;
  readonly table: (found: readonly T[]) => string;
}

/** Nomad rejects shorter prefixes, which would match too many objects. */
export const TOO_SHORT = 'Identifier must contain at least two characters.';

/** Finds the only object with an ID or prefix. @returns the object, or a message for the user */
async function findById<T extends Identified>(
  id: string,
  { list, one, many, none, table }: Kind<T>,
): Promise<T | string> {
  const found = await list(evenPrefix(id));
  // Servers do not accept prefixes of odd length, so the last digit is compared here.
  const rows = found.filter(({ ID }) => ID.startsWith(id.toLowerCase()));
  const [row] = rows;
  if (row === undefined) return `${none ?? `No ${one}(s) with prefix or id ${goQuote(id)} found`}\n`;
  if (rows.length === 1) return row;
  return `Prefix matched multiple ${many}\n\n${table(rows)}\n`;
}

/** Like {@link findById}, but throws the message as an `Error`. */
export async function requireById<T extends Identified>(id: string, kind: Kind<T>): Promise<T> {
  if (id.length < 2) throw new Error(TOO_SHORT);
  const found = await findById(id, kind);
  if (typeof found === 'string') throw new Error(found.trimEnd());
  return found;
}

/** Nomad: servers accept only ID prefixes with an even number of hexadecimal digits. */
export function evenPrefix(id: string): string {
  const digits = id.replaceAll('-', '').length;
  return digits % 2 === 0 ? id : id.slice(0, -1);
}
