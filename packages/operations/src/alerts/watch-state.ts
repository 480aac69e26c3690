import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { createHash } from 'node:crypto';
import * as v from 'valibot';
import type { BegunFinding, EndedFinding } from './notice.js';

export interface Sighted extends BegunFinding {
  /** The same for as long as the fault lasts. */
  readonly id: string;
  /** Its namespace, or else its check. */
  readonly owner: string;
  /** For how long it must be seen before it is told. */
  readonly holdMs: number;
  /** Whether it is told even if it is over by then, as a failed run is. */
  readonly isEvent?: boolean;
}

/** What one look at the region has shown. */
export interface Sighting {
  readonly findings: readonly Sighted[];
  /** Whether this look could not have shown that finding. */
  readonly hides: (entry: Pick<Entry, 'check' | 'subject' | 'owner'>) => boolean;
}

/** A finding that may be told, was told, or has ended recently. */
export interface Entry extends Pick<Sighted, 'id' | 'check' | 'subject'> {
  /** A digest. */
  readonly owner: string;
  /** Missing unless the receiver believes that it holds. */
  readonly told?: EndedFinding['severity'] | undefined;
  /** How often its end was told recently. */
  readonly ends: number;
  /** What the receiver does not know yet, and the part of its `holdMs` that has passed. */
  readonly news?: { readonly finding: Sighted; readonly held: number } | undefined;
  /** For how long it has been gone; missing while it is there. */
  readonly goneMs?: number | undefined;
}

export interface WatchState {
  readonly entries: readonly Entry[];
  /** The time of the last look. */
  readonly atMs?: number;
}

/** With the limit of a subject, this keeps the stored text below 48 KiB. */
export const MAX_ENTRIES = 320;
const MAX_SUBJECT_BYTES = 90;

const ROW = v.tuple([v.string(), v.string(), v.string(), v.string(), v.picklist([0, 1, 2]), v.number()]);
const STORED = v.object({ version: v.literal(1), entries: v.pipe(v.array(ROW), v.maxLength(MAX_ENTRIES)) });
const TOLD = [undefined, 'warning', 'critical'] as const;

export const digest = (...parts: readonly string[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('base64url').slice(0, 10);

/** Shortens it in the middle, because it ends with its namespace or ID. */
export function storedSubject(subject: string): string {
  if (Buffer.byteLength(JSON.stringify(subject)) <= MAX_SUBJECT_BYTES) return subject;
  const plain = subject.replaceAll(/[^\w ./()-]/g, '?');
  return plain.length <= 85 ? plain : `${plain.slice(0, 50)}...${plain.slice(-32)}`;
}

/** It has no times, so it changes only with what is told. */
export const encodeState = ({ entries }: WatchState): string =>
  JSON.stringify({
    version: 1,
    entries: entries
      .filter(({ told, ends }) => told !== undefined || ends > 0)
      .map(({ id, owner, check, subject, told, ends }) => [id, owner, check, subject, TOLD.indexOf(told), ends]),
  });

/** `undefined` if the text is no state. */
export const decodeEntries = (text: string): readonly Entry[] | undefined =>
  tryDecodeJson(STORED, text)?.entries.map(([id, owner, check, subject, told, ends]) => ({
    id,
    owner,
    check,
    subject,
    told: TOLD[told],
    ends,
  }));

/** The findings that the receiver believes to hold. @param text - of the store */
export const heldFindings = (text: string | undefined): readonly EndedFinding[] =>
  (decodeEntries(text ?? '') ?? []).flatMap(({ check, told, subject }) =>
    told === undefined ? [] : { check, severity: told, subject },
  );
