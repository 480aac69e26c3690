import type { AclResource, TokenLimits } from '@steppe/acl';
import type { StateReader } from '@steppe/state';
import { JOBS } from '@steppe/state';
import { IMPORT_RECORDS, importKey } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';
import { nowNs } from '../acl/acl-clock.js';
import type { JobSettings } from '../jobs/job-settings.js';
import type { JobAuthor } from '../jobs/store-job.js';
import { waitForFirstKey } from '../workload/active-key.js';
import { POLICIES, ROLES, TOKENS } from './acl-kinds.js';
import { METHODS, RULES } from './auth-method-kinds.js';
import { importObject } from './import-object.js';
import type { ImportOptions, ImportResult } from './import-result.js';
import { isHold } from './job-holds.js';
import type { JobImportsDeps } from './job-imports.js';
import { JobImports } from './job-imports.js';
import type { ObjectKind } from './object-kind.js';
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
} as const satisfies Readonly<Record<string, ObjectKind>>;

export type ImportKind = keyof typeof KINDS | 'jobs';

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
        name === 'jobs' ? isHold(reader.get(JOBS, key)?.imported) : reader.get(KINDS[name].table, key) !== undefined;
      if (isListed) yield key;
    }
  }
}
