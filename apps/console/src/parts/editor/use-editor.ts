import { UnexpectedResponse } from '@steppe/api';
import { useState } from 'preact/hooks';
import { UNSAVED, useLeaveGuard } from '../../data/leave-guard.js';
import { refreshAll } from '../../data/live-query.js';
import { collide, differences, rebased, type Difference, type Entries } from './entries.js';

/** Converts the values of a form that are not a flat record, so that they can be compared. */
export interface Notation<V> {
  /** Returns `undefined` for values that are incomplete, such as invalid JSON. */
  readonly entriesOf: (values: V) => Entries | undefined;
  readonly valuesOf: (entries: Entries) => V;
}

interface EditorOptions<V> {
  /** What is edited, such as `policy`. */
  readonly kind: string;
  /** The values that the object has now, or the defaults of a new one. */
  readonly stored: V;
  readonly isNew?: boolean;
  /** What a new object cannot share with another. The default is `name`. */
  readonly unique?: string;
  /** Whether the object has been deleted since the form was opened. `stored` then has its last values. */
  readonly isDeleted?: boolean | undefined;
  /** Whether saving can create a deleted object again. */
  readonly isRecreatable?: boolean;
  /** The query parameters that select the form. */
  readonly queryKeys?: readonly string[];
  readonly notation?: Notation<V>;
}

/** A change by somebody else that saving would undo, with the ways to resolve it. */
export interface Conflict {
  readonly kind: string;
  readonly isDeleted: boolean;
  /** Their values come before the user's. */
  readonly differences: readonly Difference[];
  readonly keepYours: (() => void) | undefined;
  readonly takeTheirs: (() => void) | undefined;
  readonly merge: (() => void) | undefined;
}

export interface Editor<V> {
  /** The user's values. Until the user changes one, they follow the object. */
  readonly values: V;
  readonly isChanged: boolean;
  /** The form must not be saved while there is one. */
  readonly conflict: Conflict | undefined;
  readonly change: (values: V) => void;
  readonly set: <K extends keyof V>(key: K) => (value: V[K]) => void;
  /** Drops the user's changes, so that the form can close without a question. */
  readonly discard: () => void;
  /**
   * Runs a write, and ends the edit if that succeeds. The write must make the server check the index or hash of the
   * object from which `stored` was taken, because the page learns of a change only a moment later.
   */
  readonly save: <R>(write: () => Promise<R>) => Promise<R>;
}

const FLAT: Notation<unknown> = { entriesOf: (values) => values as Entries, valuesOf: (entries) => entries };

const isRefusedAsOutdated = (error: unknown): boolean =>
  error instanceof UnexpectedResponse && ['CAS_CONFLICT', 'JOB_INDEX_ENFORCED'].includes(error.code);

/** Builds the error for a write that the server has refused as outdated, and makes the page read the newer object. */
export function outdatedError(kind: string): Error {
  refreshAll();
  return new Error(`Someone else has just changed this ${kind}, so nothing was saved. Review it, and try again.`);
}

/** Keeps the values of a form, notices when somebody else changes the object, and asks before unsaved work is lost. */
export function useEditor<V>(options: EditorOptions<V>): Editor<V> {
  const { kind, stored, isNew = false, isDeleted = false, isRecreatable = false, unique = 'name', queryKeys } = options;
  const { entriesOf, valuesOf } = options.notation ?? (FLAT as Notation<V>);
  /** `base` has the stored values that the user has seen, and is `undefined` once the user has accepted a deletion. */
  const [edit, setEdit] = useState<{ readonly base: Entries | undefined; readonly values: V }>();
  const theirs = entriesOf(stored) ?? {};
  const mine = edit === undefined ? theirs : entriesOf(edit.values);
  const base = edit === undefined ? theirs : edit.base;
  const isChanged = !isSame(base, mine);
  const hasMoved = !isNew && !isSame(base, theirs);
  // An edit without a change only holds details of the form, such as an empty row.
  const kept = isChanged || !hasMoved ? edit : undefined;
  const values = kept?.values ?? stored;
  const lift = useLeaveGuard(isChanged ? UNSAVED : undefined, queryKeys);

  const discard = (): void => {
    lift();
    setEdit(undefined);
  };
  const hasConflict = isDeleted ? base !== undefined : isChanged && hasMoved && !isSame(mine, theirs);
  const changes = isDeleted || mine === undefined || base === undefined ? undefined : differences(base, mine);
  // Only the user's own changes are kept, so that a field that the user has not touched never undoes a colleague's work.
  const keep = (): void =>
    setEdit({ base: isDeleted ? undefined : theirs, values: changes ? valuesOf(rebased(changes, theirs)) : values });
  const canMerge = changes !== undefined && !collide(changes, theirs);
  const conflict: Conflict = {
    kind,
    isDeleted,
    differences: isDeleted || mine === undefined ? [] : differences(theirs, mine),
    keepYours: canMerge || (isDeleted && !isRecreatable) ? undefined : keep,
    takeTheirs: isDeleted ? undefined : discard,
    merge: canMerge ? keep : undefined,
  };
  const change = (next: V): void =>
    setEdit({ base: kept === undefined || (!hasConflict && !isDeleted) ? theirs : kept.base, values: next });
  const save = async <R>(write: () => Promise<R>): Promise<R> => {
    try {
      const result = await write();
      discard();
      return result;
    } catch (error) {
      if (!isRefusedAsOutdated(error)) throw error;
      throw isNew ? new Error(`Another ${kind} already has this ${unique}.`, { cause: error }) : outdatedError(kind);
    }
  };
  return {
    values,
    isChanged,
    conflict: hasConflict ? conflict : undefined,
    change,
    set: (key) => (value) => change({ ...values, [key]: value }),
    discard,
    save,
  };
}

const isSame = (a: Entries | undefined, b: Entries | undefined): boolean =>
  a !== undefined && b !== undefined && differences(a, b).length === 0;
