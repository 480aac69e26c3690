import { newEvaluation, type Job, type JobKey, type JobSubmission } from '@steppe/domain';
import { isLaunchedOnly, problemText } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import {
  JOB_VERSIONS,
  JOBS,
  type JobRow,
  type StateReader,
  type StateStore,
  type StateTransaction,
} from '@steppe/state';
import {
  IMPORT_RECORDS,
  importKey,
  JOB_SUBMISSIONS,
  jobKey,
  jobVersionKey,
  type ImportRecord,
} from '@steppe/state/internal';
import { goQuote } from '@steppe/values';
import { regionError } from '../errors.js';
import { withReview, type WithAdmissions } from '../jobs/admission/job-admissions.js';
import { requireAdmitted } from '../jobs/admission/verdict.js';
import { checkJob, isUnchanged } from '../jobs/admit-job.js';
import type { JobSettings } from '../jobs/job-settings.js';
import { checkJobWrite, type JobAuthor } from '../jobs/store-job.js';
import { putDerivedRows } from '../launches/derived-rows.js';
import { childrenOf } from '../launches/job-children.js';
import { beginSchedule } from '../launches/launch-times.js';
import { readJob, refreshJobStatus } from '../scheduling/job-rows.js';
import { putEvaluations } from '../scheduling/region-writes.js';
import type { ImportOptions, ImportResult } from './import-result.js';
import { IMPORT_DESCRIPTIONS, importedStatus, isHold } from './job-holds.js';
import type { SourceJob } from './source-job.js';

interface ImportedVersion {
  readonly job: Job;
  readonly source: JobSubmission | undefined;
}

interface VersionPlace {
  /** Whether it replaces the versions of an earlier import. */
  readonly isFirst: boolean;
  readonly imported: NonNullable<JobRow['imported']>;
}

export interface JobImportsDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

export interface ReleasedJob {
  /** Empty for a periodic or parameterized job. */
  readonly evalId: string;
  readonly warnings: readonly string[];
}

const recordOf = (reader: StateReader, key: string): ImportRecord | undefined =>
  reader.get(IMPORT_RECORDS, importKey({ kind: 'jobs', key }));

/** Imports jobs with their history, and holds them until they are released. */
export class JobImports {
  readonly #settings: JobSettings;
  readonly #deps: JobImportsDeps;

  constructor(settings: JobSettings, deps: JobImportsDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /**
   * Writes each version in its own transaction, because the index of that write identifies the version. The job is
   * `partial` until the last one, and the next import of a partial job starts over.
   * @throws JOB_INVALID, JOB_ADMISSION_*, and what a transaction throws
   */
  async import(source: SourceJob, options: ImportOptions & { readonly author: JobAuthor }): Promise<ImportResult> {
    const { state, random } = this.#deps;
    const { key, revision, hasEnded } = source;
    const snapshot = state.snapshot();
    const settled = this.#outcomeWithoutWrite(snapshot, source, options);
    if (settled !== undefined) return settled;
    const { versions, omissions } = await this.#admit(snapshot, source, options.author);
    const attempt = random.uuid();
    for (const [at, version] of versions.entries()) {
      const isLast = at === versions.length - 1;
      const { value: obstacle } = await state.transact((tx) => {
        const found = at === 0 ? this.#outcomeWithoutWrite(tx, source, options) : interference(tx, key, attempt);
        if (found !== undefined) return found;
        const imported = isLast ? (hasEnded ? 'ended' : 'held') : 'partial';
        putImportedVersion(tx, version, { isFirst: at === 0, imported });
        tx.put(IMPORT_RECORDS, { kind: 'jobs', key, revision: isLast ? revision : attempt, omissions });
        return undefined;
      });
      if (obstacle !== undefined) return obstacle;
    }
    return { key, outcome: snapshot.get(JOBS, key) === undefined ? 'created' : 'updated', omissions };
  }

  /**
   * Lets a held job run. A periodic job is next launched at its first time from now on.
   * @returns `undefined` if the job is scheduled already
   * @throws JOB_NOT_FOUND, JOB_INVALID, and what a transaction throws
   */
  async release(key: JobKey, author: JobAuthor): Promise<ReleasedJob | undefined> {
    const { state, clock, random } = this.#deps;
    const details = { id: random.uuid(), triggeredBy: 'job-register', nowMs: clock.now() } as const;
    const { value } = await state.transact((tx) => {
      const job = endHold(tx, key);
      if (job === undefined) return undefined;
      checkJobWrite(tx, job, author);
      beginSchedule(tx, { ...job, submitTimeMs: details.nowMs });
      const isEvaluated = !isLaunchedOnly(job) && !job.stop;
      if (isEvaluated) putEvaluations(tx, [newEvaluation(job, details)]);
      else refreshJobStatus(tx, key);
      const warnings = [...checkJob(tx, job, this.#settings).warnings, ...overlapWarnings(tx, job)];
      return { evalId: isEvaluated ? details.id : '', warnings };
    });
    return value;
  }

  /** `undefined` if the job must be written. */
  #outcomeWithoutWrite(reader: StateReader, source: SourceJob, { overwrite }: ImportOptions): ImportResult | undefined {
    const { key, current, revision, hasEnded } = source;
    const [row, stored, record] = [reader.get(JOBS, key), readJob(reader, current), recordOf(reader, key)];
    if (row === undefined || stored === undefined) return undefined;
    const isChanged = row.modifyIndex > (record?.modifyIndex ?? -1);
    if (record?.revision === revision && !(isChanged && overwrite && row.imported !== undefined)) {
      return { key, outcome: 'unchanged', omissions: isChanged ? [] : record.omissions };
    }
    if (row.imported !== undefined) {
      const reason = 'since the last import, it was changed on Nomad and on Steppe';
      return isChanged && !overwrite ? { key, outcome: 'conflict', reason } : undefined;
    }
    // Stopping a job on Nomad is the last step of its move.
    const isMoved = record !== undefined && hasEnded;
    if (isMoved || isUnchanged(stored, checkJob(reader, current, this.#settings).job))
      return { key, outcome: 'unchanged' };
    return { key, outcome: 'conflict', reason: 'Steppe runs another version; purge the job there to import this one' };
  }

  /** An earlier version that is not valid here is omitted, so that no deployment can revert to it. */
  async #admit(
    reader: StateReader,
    { current, earlier, later, sources, hasEnded, omissions: settings }: SourceJob,
    author: JobAuthor,
  ): Promise<{ readonly versions: readonly ImportedVersion[]; readonly omissions: readonly string[] }> {
    const { job: valid, problems } = checkJob(reader, current, this.#settings);
    if (problems.length > 0) throw regionError('JOB_INVALID', problemText(problems));
    // Starting an ended job, and reverting to an earlier version, are reviewed when they happen.
    const admitted = hasEnded
      ? valid
      : await withReview(this.#deps, author, (review) => requireAdmitted(review(reader, valid, 'register')).job);
    const omissions = later.map(({ version }) => `version ${version}: Nomad's current version is ${current.version}`);
    const history = earlier.flatMap((given) => {
      const {
        job,
        problems: [problem],
      } = checkJob(reader, given, this.#settings);
      if (problem === undefined) return job;
      omissions.push(`version ${given.version}: ${problem}`);
      return [];
    });
    const versions = [...history, admitted].map((job) => {
      const source = sources.get(job.version);
      const size = Buffer.byteLength(source?.source ?? '') + Buffer.byteLength(source?.variables ?? '');
      if (size <= this.#settings.maxSourceBytes) return { job, source };
      omissions.push(`the source of version ${job.version}, which exceeds job_max_source_size`);
      return { job, source: undefined };
    });
    return { versions, omissions: [...settings, ...omissions] };
  }
}

/** A conflict if the job was written since this attempt wrote its previous version. */
function interference(reader: StateReader, key: string, attempt: string): ImportResult | undefined {
  if (recordOf(reader, key)?.revision === attempt && reader.get(JOBS, key)?.imported === 'partial') return undefined;
  return { key, outcome: 'conflict', reason: 'another request wrote it during its import' };
}

/** @returns `undefined` if the job is not held. @throws JOB_NOT_FOUND, JOB_INVALID */
function endHold(tx: StateTransaction, key: JobKey): Job | undefined {
  const stored = tx.get(JOBS, jobKey(key));
  if (stored === undefined) throw regionError('JOB_NOT_FOUND');
  const { imported, ...row } = stored;
  if (imported === undefined) return undefined;
  if (imported === 'partial') throw regionError('JOB_INVALID', IMPORT_DESCRIPTIONS.partial);
  if (imported === 'ended') {
    const advice = readJob(tx, key)?.stop === true ? '"steppe job start"' : 'a changed job file';
    throw regionError('JOB_INVALID', `${IMPORT_DESCRIPTIONS.ended}; ${advice} runs it again`);
  }
  tx.put(JOBS, row);
  return readJob(tx, key);
}

/** A launch that was running on Nomad counts as active until an import finds it finished. */
function overlapWarnings(reader: StateReader, job: Job): readonly string[] {
  if (job.periodic?.prohibitOverlap !== true) return [];
  return [...childrenOf(reader, job)]
    .filter(({ imported }) => isHold(imported))
    .map(
      ({ id }) =>
        `prohibit_overlap skips launches while ${goQuote(id)} is held: repeat the import when it has finished on Nomad, or stop it here`,
    );
}

/** Makes a version the newest of its job, with the number, stability and tag that it had in the source. */
function putImportedVersion(
  tx: StateTransaction,
  { job, source }: ImportedVersion,
  { isFirst, imported }: VersionPlace,
): void {
  const { namespace, id, version, stable, versionTag } = job;
  const before = tx.get(JOBS, jobKey(job));
  for (const stored of isFirst ? [...tx.find(JOB_VERSIONS, 'job', jobKey(job))] : []) {
    tx.delete(JOB_VERSIONS, jobVersionKey(job, stored.version));
    tx.delete(JOB_SUBMISSIONS, jobVersionKey(job, stored.version));
  }
  tx.put(JOB_VERSIONS, { ...job, status: '', statusDescription: '', stable: false, versionTag: undefined });
  if (source !== undefined) tx.put(JOB_SUBMISSIONS, { ...source, namespace, id, version });
  const isMarked = stable || versionTag !== undefined;
  const marks = { ...(isFirst ? {} : before?.marks), ...(isMarked ? { [version]: { stable, versionTag } } : {}) };
  // An incomplete history may end with a stopped version, and must not be collected.
  const status = imported === 'partial' ? 'pending' : importedStatus(imported, job);
  tx.put(JOBS, { namespace, id, version, status, marks, imported });
  putDerivedRows(tx, job, { before: before?.status, after: status });
}
