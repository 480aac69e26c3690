import type { AnyWireSchema } from '@steppe/domain';
import { decodeStored, errorMessage, flag, integer, object, text, textList, textMap, wireSchema } from '@steppe/domain';
import type { MemberNotes } from './member-notes.js';

const NOTES: AnyWireSchema = wireSchema({
  version: integer(''),
  cluster: object('', wireSchema({ id: text(''), epoch: integer('') })),
  first: object('', wireSchema({ members: textList(''), state: text('') })),
  isEmpty: flag(''),
  hasWorked: flag(''),
  servers: textMap(''),
});

/**
 * Decodes `member.json`. A server must not go on without it: it would found a new cluster beside its own.
 * @throws an `Error` that names the file and the way out
 */
export function decodeMemberNotes(stored: string, path: string): MemberNotes {
  let version: unknown;
  try {
    const value: unknown = JSON.parse(stored);
    ({ version } = Object(value) as { readonly version?: unknown });
    if (typeof version !== 'number' || version <= 1) {
      const required = ['version', 'cluster', 'first', 'isEmpty', 'hasWorked'] as const;
      const notes = decodeStored<MemberNotes>(NOTES, value, { name: 'notes', required });
      if (notes.cluster.id === '') throw new Error('it names no cluster');
      return notes;
    }
  } catch (error) {
    const advice =
      "restore it, or replace this server by one with an empty data_dir while the region's other servers run";
    throw new Error(`${path} cannot be read (${errorMessage(error)}): ${advice}`, { cause: error });
  }
  throw new Error(`${path} was written by a newer version of Steppe: upgrade`);
}
