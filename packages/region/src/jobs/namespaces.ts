import { hashOf } from '@steppe/acl/internal';
import { NAMESPACE_WIRE, type Namespace } from '@steppe/domain';
import { BACKUPS_NAMESPACE, DEFAULT_NAMESPACE, encodeNamespace, limitsProblem } from '@steppe/domain/internal';
import type { Indexed, StateReader, StateStore, StateTransaction } from '@steppe/state';
import { NAMESPACES, uploadKey, UPLOADS } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { requireHash } from '../check-and-set.js';
import { regionError } from '../errors.js';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { deleteUploadsOf } from '../uploads/upload-rows.js';
import { MAX_DESCRIPTION, withBuiltIn } from './named-rows.js';
import { contentsOfNamespace } from './namespace-contents.js';

const NAMESPACE_NAME = /^[a-zA-Z0-9-]{1,128}$/;

/** All namespaces, including the built-in one. */
export const namespacesOf = (reader: StateReader): readonly Namespace[] =>
  withBuiltIn(reader.rows(NAMESPACES), [
    { ...NAMESPACE_WIRE.empty, name: DEFAULT_NAMESPACE, description: 'Default shared namespace' },
  ]);

/** A hash of what a write can change, which is the same in every region. */
export const hashNamespace = (namespace: Namespace): string =>
  hashOf([JSON.stringify(encodeNamespace({ ...namespace, createIndex: 0, modifyIndex: 0 }))]);

/** @throws NAMESPACE_REFUSED */
export function checkNamespace({ name, description, limits }: Namespace): void {
  if (!NAMESPACE_NAME.test(name) && name !== BACKUPS_NAMESPACE)
    // The tests of the Go client expect the text up to the full stop.
    throw refused(`invalid name ${goQuote(name)}. A name has 1 to 128 letters, digits and dashes`);
  if (description.length > MAX_DESCRIPTION) throw refused(`description longer than ${MAX_DESCRIPTION}`);
  const problem = limits && limitsProblem(limits);
  if (problem !== undefined) throw refused(problem);
}

/** Nomad's clients drop the fields that they do not know, so a write without limits must not lift them. */
export const withKeptLimits = (reader: StateReader, given: Namespace): Namespace => ({
  ...given,
  limits: given.limits ?? reader.get(NAMESPACES, given.name)?.limits,
});

/** Writes namespaces. */
export class Namespaces {
  readonly #options: { readonly region: string };
  readonly #state: StateStore;

  constructor(options: { readonly region: string }, state: StateStore) {
    this.#options = options;
    this.#state = state;
  }

  /**
   * Adds a namespace, or replaces the one with the same name. Its limits stay unless new ones are given.
   * @throws NAMESPACE_REFUSED, CAS_CONFLICT, and what a transaction throws
   */
  upsert(namespace: Namespace, expectedHash?: string): Promise<Indexed<void>> {
    checkNamespace(namespace);
    return this.#state.transact((tx) => {
      const existing = namespacesOf(tx).find(({ name }) => name === namespace.name);
      requireHash('namespace', existing && { hash: hashNamespace(existing) }, expectedHash);
      tx.put(NAMESPACES, withKeptLimits(tx, namespace));
    });
  }

  /** @throws NAMESPACE_NOT_FOUND, NAMESPACE_REFUSED if anything in it would be orphaned, and what a transaction throws */
  delete(name: string): Promise<Indexed<void>> {
    if (name === DEFAULT_NAMESPACE) throw refused('can not delete default namespace');
    const { region } = this.#options;
    const requireUnused = (reader: StateReader): true => {
      const contents = contentsOfNamespace(reader, name).map(
        ({ what, example, command }) =>
          `${what} in regions: [${region}], such as ${goQuote(example)} (remove each with "steppe ${command}")`,
      );
      if (contents.length > 0) throw refused(`namespace ${goQuote(name)} has ${contents.join('; ')}`);
      return true;
    };
    const remove = (): Promise<Indexed<void>> =>
      this.#state.transact((tx) => {
        if (tx.get(NAMESPACES, name) === undefined) throw regionError('NAMESPACE_NOT_FOUND');
        requireUnused(tx);
        tx.delete(NAMESPACES, name);
        deleteUploadsOf(tx, name);
      });
    // Nothing is awaited unless it is necessary, because the caller's next write could otherwise overtake the deletion.
    return deleteManyUploads(this.#state, name, requireUnused)?.then(remove) ?? remove();
  }
}

/**
 * Deletes the uploads of a namespace in batches, if they are too many for the transaction that deletes the namespace.
 * @param isUnused - runs in each transaction
 * @returns a promise only if batches are needed
 */
export function deleteManyUploads(
  state: StateStore,
  namespace: string,
  isUnused: (reader: StateReader) => boolean,
): Promise<unknown> | undefined {
  const keys = Array.from(state.snapshot().range(UPLOADS, { prefix: `${namespace}/` }), uploadKey);
  if (keys.length < batchSizeOf(state)) return undefined;
  const write = (tx: StateTransaction, batch: readonly string[]): void => {
    if (isUnused(tx)) for (const key of batch) tx.delete(UPLOADS, key);
  };
  return writeInBatches(
    keys,
    async (batch) => (await state.transact((tx) => write(tx, batch))).index,
    batchSizeOf(state),
  );
}

const refused = (reason: string) => regionError('NAMESPACE_REFUSED', reason);
