import { NAMESPACE_WIRE, type Namespace } from '@steppe/domain';
import { BACKUPS_NAMESPACE, DEFAULT_NAMESPACE, isClientTerminal, limitsProblem } from '@steppe/domain/internal';
import { JOBS, type Indexed, type StateReader, type StateStore, type StateTransaction } from '@steppe/state';
import { NAMESPACES, uploadKey, UPLOADS, VARIABLES } from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { hasCsiVolumes } from '../csi/volume-status.js';
import { regionError } from '../errors.js';
import { allocationsOfJob } from '../scheduling/job-rows.js';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { deleteUploadsOf } from '../uploads/upload-rows.js';
import { MAX_DESCRIPTION, withBuiltIn } from './named-rows.js';

const NAMESPACE_NAME = /^[a-zA-Z0-9-]{1,128}$/;

/** All namespaces, including the built-in one. */
export const namespacesOf = (reader: StateReader): readonly Namespace[] =>
  withBuiltIn(reader.rows(NAMESPACES), [
    { ...NAMESPACE_WIRE.empty, name: DEFAULT_NAMESPACE, description: 'Default shared namespace' },
  ]);

/** Id of any job in the namespace that is not dead or still has non-terminal allocations. */
export function jobThatUses(reader: StateReader, namespace: string): string | undefined {
  for (const { id, status } of reader.range(JOBS, { prefix: `${namespace}/` })) {
    if (status !== 'dead' || ![...allocationsOfJob(reader, { namespace, id })].every(isClientTerminal)) return id;
  }
  return undefined;
}

/** @throws NAMESPACE_REFUSED */
export function checkNamespace({ name, description, limits }: Namespace): void {
  if (!NAMESPACE_NAME.test(name) && name !== BACKUPS_NAMESPACE)
    throw refused(`invalid name ${goQuote(name)}. Must match regex ${NAMESPACE_NAME.source}`);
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
   * @throws NAMESPACE_REFUSED, and what a transaction throws
   */
  upsert(namespace: Namespace): Promise<Indexed<void>> {
    checkNamespace(namespace);
    return this.#state.transact((tx) => tx.put(NAMESPACES, withKeptLimits(tx, namespace)));
  }

  /** @throws NAMESPACE_NOT_FOUND, NAMESPACE_REFUSED if it has running jobs, CSI volumes or variables, and what a transaction throws */
  delete(name: string): Promise<Indexed<void>> {
    if (name === DEFAULT_NAMESPACE) throw refused('can not delete default namespace');
    const { region } = this.#options;
    const requireUnused = (reader: StateReader): true => {
      if (jobThatUses(reader, name) !== undefined) {
        // Terraform's provider retries if the message contains `has non-terminal jobs`.
        throw refused(`namespace ${goQuote(name)} has non-terminal jobs in regions: [${region}]`);
      }
      if (hasCsiVolumes(reader, name)) {
        throw refused(`namespace ${goQuote(name)} has volumes associated with it in regions: [${region}]`);
      }
      for (const _ of reader.range(VARIABLES, { prefix: `${name}/` })) {
        throw refused(`namespace ${goQuote(name)} has variables associated with it in regions: [${region}]`);
      }
      return true;
    };
    const remove = (): Promise<Indexed<void>> =>
      this.#state.transact((tx) => {
        if (!tx.delete(NAMESPACES, name)) throw regionError('NAMESPACE_NOT_FOUND');
        requireUnused(tx);
        deleteUploadsOf(tx, name);
      });
    // Any wait would let the caller's next write come first.
    return deleteManyUploads(this.#state, name, requireUnused)?.then(remove) ?? remove();
  }
}

/**
 * Before a namespace is deleted, deletes its uploads if they are too many to go with it.
 * @param isUnused - runs in each transaction
 * @returns a promise only if they are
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
