import { hash } from 'node:crypto';
import type { AclResource, TokenLimits } from '@steppe/acl';
import { JOBS, type StateReader, type StateTransaction } from '@steppe/state';
import { IMPORT_RECORDS, importKey } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { nowNs } from '../acl/acl-clock.js';
import type { JobSettings } from '../jobs/job-settings.js';
import type { JobAuthor } from '../jobs/store-job.js';
import { waitForFirstKey } from '../workload/active-key.js';
import { POLICIES, ROLES, TOKENS } from './acl-kinds.js';
import { METHODS, RULES } from './auth-method-kinds.js';
import { putCsiHold } from './csi-holds.js';
import { CSI_VOLUME_KIND, decodeCsiHold } from './csi-kinds.js';
import type { ImportOptions, ImportResult } from './import-result.js';
import { isHold } from './job-holds.js';
import { JobImports, type JobImportsDeps } from './job-imports.js';
import type { ImportContext, ObjectKind, SourceObject } from './object-kind.js';
import { NAMESPACE_KIND, POOL_KIND, SCHEDULER_KIND } from './settings-kinds.js';
import { decodeSourceJob } from './source-job.js';
import { VARIABLE_KIND } from './variable-kind.js';
import { CLAIM_KIND, VOLUME_KIND } from './volume-kinds.js';

const KINDS = {
  'node-pools': POOL_KIND,
  namespaces: NAMESPACE_KIND,
  'scheduler-configuration': SCHEDULER_KIND,
  'acl-policies': POLICIES,
  'acl-roles': ROLES,
  'acl-tokens': TOKENS,
  'auth-methods': METHODS,
  'binding-rules': RULES,
  variables: VARIABLE_KIND,
  'host-volumes': VOLUME_KIND,
  'volume-claims': CLAIM_KIND,
  'csi-volumes': CSI_VOLUME_KIND,
} as const satisfies Readonly<Record<string, ObjectKind>>;

export type ImportKind = keyof typeof KINDS | 'jobs' | 'csi-holds';

export interface RegionImportsOptions {
  readonly jobs: JobSettings;
  readonly aclEnabled: boolean;
  readonly limits: TokenLimits;
  readonly resources: readonly AclResource[];
  /** `undefined` in the authoritative region. */
  readonly authoritativeRegion: string | undefined;
}

type Request = ImportOptions & { readonly author: JobAuthor };

/** Errors that are caused by the object. Any other is a fault of the region, and fails the request. */
const REFUSALS = /_(?:INVALID|REFUSED|CONFLICT|LOCKED|UNREADABLE|TOO_LARGE|UNSUPPORTED)$/;

interface ObjectImport extends ImportOptions {
  readonly name: string;
  readonly kind: ObjectKind;
  readonly context: ImportContext;
  /** Set in other regions than the authoritative one, which replicate shared objects from there. */
  readonly authoritativeRegion: string | undefined;
}

/** Imports the objects of a Nomad region with their IDs, secrets and history. */
export class RegionImports {
  readonly jobs: JobImports;
  readonly #options: RegionImportsOptions;
  readonly #deps: JobImportsDeps;

  constructor(options: RegionImportsOptions, deps: JobImportsDeps) {
    this.#options = options;
    this.#deps = deps;
    this.jobs = new JobImports(options.jobs, deps);
  }

  /**
   * Idempotent.
   * @param json - the object as Nomad's API returns it; for jobs, see `decodeSourceJob`
   * @throws SIGNING_KEY_MISSING, JOB_ADMISSION_FAILED, and what a transaction throws
   */
  async import(name: ImportKind, json: unknown, request: Request): Promise<ImportResult> {
    const { state, clock } = this.#deps;
    const { aclEnabled, authoritativeRegion, limits, resources } = this.#options;
    let key = '';
    try {
      if (name === 'jobs') {
        const job = decodeSourceJob(json);
        key = job.key;
        return await this.jobs.import(job, request);
      }
      if (name === 'csi-holds') {
        const hold = decodeCsiHold(json);
        return (await state.transact((tx) => putCsiHold(tx, hold.key, hold.accessModes))).value;
      }
      const kind: ObjectKind = KINDS[name];
      const source = kind.decode(json);
      key = source.key;
      if (kind.needsAcls === true && !aclEnabled)
        return { key, outcome: 'refused', reason: 'ACLs are disabled on Steppe' };
      await waitForFirstKey(state);
      const context = { limits, resources, nowNs: nowNs(clock) };
      const options = { name, kind, context, overwrite: request.overwrite, authoritativeRegion };
      return (await state.transact((tx) => importObject(tx, source, options))).value;
    } catch (error) {
      if (!isSteppeError(error) || !REFUSALS.test(error.code)) throw error;
      return { key, outcome: 'refused', reason: error.message };
    }
  }

  /** The keys of imported objects that still exist; of jobs, only those that are held. */
  *importedKeys(reader: StateReader, name: ImportKind): Generator<string, undefined> {
    for (const { key } of reader.range(IMPORT_RECORDS, { prefix: importKey({ kind: name, key: '' }) })) {
      const isListed =
        name === 'jobs'
          ? isHold(reader.get(JOBS, key)?.imported)
          : name === 'csi-holds' || reader.get(KINDS[name].table, key) !== undefined;
      if (isListed) yield key;
    }
  }
}

/**
 * Merges an object of the source with the stored one. The record of the last import is the base of the merge: the side
 * that has changed since wins, and changes on both sides are a conflict.
 * @throws if the object is not valid in this region
 */
function importObject(tx: StateTransaction, source: SourceObject, options: ObjectImport): ImportResult {
  const { name, kind, context, overwrite, authoritativeRegion } = options;
  const { key } = source;
  const row = tx.get(kind.table, key);
  const revision = hash('sha256', source.revision, 'base64');
  const record = tx.get(IMPORT_RECORDS, importKey({ kind: name, key }));
  const userIndex = kind.userIndex === undefined ? row?.modifyIndex : kind.userIndex(tx, key);
  const isDeleted = record !== undefined && row === undefined;
  const isChanged = userIndex !== undefined && userIndex > (record?.modifyIndex ?? -1);
  const mayHaveNewSecrets = source.hasUnversionedSecrets === true && !isChanged && !isDeleted;
  if (record?.revision === revision && !overwrite && !mayHaveNewSecrets) {
    return { key, outcome: 'unchanged', omissions: isChanged || isDeleted ? [] : record.omissions };
  }
  if (source.isShared === true && authoritativeRegion !== undefined) {
    if (row !== undefined || source.prepare(tx, context).isSame) return { key, outcome: 'unchanged' };
    return { key, outcome: 'refused', reason: `it is replicated from region ${authoritativeRegion}: import it there` };
  }
  const { isSame, omissions = [], ...prepared } = source.prepare(tx, context);
  if (!isSame && !overwrite && (isChanged || isDeleted)) {
    return { key, outcome: 'conflict', reason: conflictReason(record !== undefined, isDeleted) };
  }
  if (!isSame) prepared.write(tx);
  const isRecorded = record?.revision === revision && record.omissions.join() === omissions.join();
  // A built-in object has no row, and would count as deleted.
  if (!isSame || (row !== undefined && !isRecorded)) {
    tx.put(IMPORT_RECORDS, { kind: name, key, revision, omissions });
  }
  return { key, outcome: isSame ? 'unchanged' : row === undefined ? 'created' : 'updated', omissions };
}

function conflictReason(wasImported: boolean, isDeleted: boolean): string {
  if (!wasImported) return 'Steppe already has one with other content';
  return `since the last import, it was changed on Nomad and ${isDeleted ? 'deleted' : 'changed'} on Steppe`;
}
