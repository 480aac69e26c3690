import type { ApiClient } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { listNames } from '../shared/list-names.js';
import type { ObjectKind } from '../shared/object-kind.js';

/** Finds the only object with an ID, prefix or name, in this order of precedence. */
export async function resolveByPrefix<Kind extends ObjectKind>(
  client: ApiClient,
  id: string,
  among: readonly Kind[],
): Promise<{ readonly kind: Kind; readonly name: string }> {
  // Servers reject a single digit as the prefix of an ID.
  const kinds = among.filter(({ isUuid }) => !isUuid || id.replaceAll('-', '').length > 1);
  const found = await Promise.all(
    kinds.map(async (kind) => {
      const list = listNames(client, kind, id);
      return { kind, names: (await (kind.isSecondary === true ? unlessDenied(list) : list))?.names ?? [] };
    }),
  );
  const exact = found.find(({ names }) => names.includes(id));
  if (exact !== undefined) return { kind: exact.kind, name: id };
  const byPrefix = found.flatMap(({ kind, names }) => names.map((name) => ({ kind, name })));
  const matches = byPrefix.length > 0 ? byPrefix : await findByName(client, id, among);
  const [match] = matches;
  if (match === undefined) throw new Error(`nothing has the id or prefix ${goQuote(id)}`);
  if (matches.length === 1) return match;
  const list = matches.map(({ kind, name }) => `${kind.name} ${oneLine(name)}`).join(', ');
  throw new Error(`prefix ${goQuote(id)} matched ${list}`);
}

async function findByName<Kind extends ObjectKind>(
  client: ApiClient,
  given: string,
  kinds: readonly Kind[],
): Promise<readonly { readonly kind: Kind; readonly name: string }[]> {
  const found = kinds.map(async (kind) => {
    // A token for jobs alone should learn that there is no such job.
    const ids = kind.byName && (await unlessDenied(kind.byName.ids(client, given)));
    return (ids ?? []).map((name) => ({ kind, name }));
  });
  return (await Promise.all(found)).flat();
}
