import type { ApiClient } from '@steppe/api';
import { statusOf, unlessMissing } from '@steppe/api/internal';
import { judgeBackup, updateBackupRecord, type BackupRecord } from '@steppe/apps/internal';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { hostname } from 'node:os';
import { carryOver, listRecords, REGION_RECORD, type BackupRecords } from '../backup-records.js';
import { nextRunMs, readSettings, retentionFlags } from '../backups-job.js';
import type { AppWithVolumes } from '../covered-volumes.js';
import { FAILURES, type FailureKind } from '../failures.js';
import { BACKUPS_JOB } from '../stored-secrets.js';
import { backUpApps } from './back-up-apps.js';
import { backUpRegion } from './back-up-region.js';
import { prepareApps } from './prepare-apps.js';
import { RETRY, type RunDeps } from './run-deps.js';
import { awaitLocks, type LockContext } from './stale-locks.js';

/** A run that starts this much after its due time still counts as punctual. */
const START_SLACK_MS = 120_000;

/** One run of the backups: the region, then the apps, then retention. It records each result as soon as it is known. */
export class BackupRun {
  readonly #deps: RunDeps;
  readonly #client: ApiClient;
  /** The first failure that concerns more than a single app. */
  #failure: { readonly kind: FailureKind; readonly text: string } | undefined;
  #hasFailedApp = false;

  constructor(deps: RunDeps) {
    this.#deps = deps;
    this.#client = deps.local(BACKUPS_JOB.namespace);
  }

  /** Resolves to whether every step has succeeded. */
  async run(): Promise<boolean> {
    const records = await this.#awaitEarlierRuns();
    const locks = await this.#recordStart(records.region);
    const apps = await prepareApps(records.apps, this.#deps);
    if (!(await this.#openRepository(locks))) {
      for (const app of apps) await this.#recordApp(app, { failure: FAILURES.shared, isShared: true });
      return this.#recordEnd({});
    }
    const hasCompleteBackup = await this.#backUpRegion();
    await backUpApps(apps, { ...this.#deps, record: (app, result) => this.#recordApp(app, result) });
    // Without a complete new backup of the region, an old one may have the only copy of an upload.
    const hasPruned = hasCompleteBackup && (await this.#applyRetention(locks));
    // Retention takes an exclusive lock, so its success shows that no earlier lock remains.
    return this.#recordEnd(hasPruned ? { lockedSinceMs: undefined, lockedBy: undefined } : {});
  }

  /** A manual run can start beside a scheduled one, and its retention would delete the other's unfinished snapshots. */
  #awaitEarlierRuns(): Promise<BackupRecords> {
    const { jobId, log, signal } = this.#deps;
    const onRetry = (error: unknown, { failures }: { readonly failures: number }): void => {
      if (failures === 1) log(`Waiting: ${errorMessage(error)}`);
    };
    return retry({ ...RETRY, signal, onRetry, isRetryable: (error) => statusOf(error) !== 403 }, async () => {
      const records = await listRecords(this.#client);
      if (records.runs[0]?.ID !== jobId) throw new Error('an earlier run has not ended.');
      return records;
    });
  }

  /**
   * Makes the region's result due at once, so that a killed run is noticed. Returns which locks earlier runs may have
   * left.
   */
  async #recordStart(previous: BackupRecord | undefined): Promise<LockContext> {
    const { log, signal } = this.#deps;
    const nowMs = Date.now();
    const { lockedSinceMs = nowMs, lockedBy = hostname() } = previous ?? {};
    // The slack excuses a late start, but not an earlier run that was interrupted.
    const problem = previous && judgeBackup(previous, nowMs, lockedSinceMs < nowMs ? 0 : START_SLACK_MS);
    await this.#recordRegion({ ...carryOver(problem), dueMs: nowMs, lockedSinceMs, lockedBy });
    return { interrupted: { fromMs: lockedSinceMs, untilMs: nowMs, host: lockedBy }, signal, log };
  }

  /** Resolves to whether the repository accepts backups. */
  async #openRepository(locks: LockContext): Promise<boolean> {
    const { open, signal } = this.#deps;
    try {
      await awaitLocks(await open(signal), 'shared', locks);
      return true;
    } catch (error) {
      this.#fail('repository', `${FAILURES.repository}: ${errorMessage(error)}`);
      return false;
    }
  }

  /** Resolves to whether the repository now has a backup of the region with all of its uploads. */
  async #backUpRegion(): Promise<boolean> {
    try {
      const { createdMs, missingUploads } = await backUpRegion(this.#deps);
      await this.#recordRegion({ goodMs: createdMs });
      this.#deps.log('Backed up the region.');
      const [lost] = missingUploads;
      if (lost === undefined) return true;
      this.#fail(
        'uploads',
        `No server has the upload ${lost.digest} of the namespace ${lost.namespace}, so no old backup is deleted. Deploy its job again.`,
      );
    } catch (error) {
      this.#fail('region', `${FAILURES.region}: ${errorMessage(error)}`);
    }
    return false;
  }

  /** Deletes the backups that the settings do not keep, and resolves to whether that has succeeded. */
  async #applyRetention(locks: LockContext): Promise<boolean> {
    const { open, signal } = this.#deps;
    try {
      await retry({ ...RETRY, maxAttempts: 2, signal }, async () => {
        const restic = await open(signal);
        await awaitLocks(restic, 'exclusive', locks);
        const settings = await readSettings(this.#client);
        if (settings !== undefined) await restic.retain(retentionFlags(settings));
      });
      return true;
    } catch (error) {
      this.#fail('retention', `${FAILURES.retention}: ${errorMessage(error)}`);
      return false;
    }
  }

  async #recordApp({ namespace, app }: AppWithVolumes, result: BackupRecord): Promise<void> {
    const { local, log } = this.#deps;
    const { failure, isShared = false } = result;
    const client = local(namespace);
    try {
      // An app that was destroyed during the run must not get a new record.
      if ((await unlessMissing(client.get('/v1/job/{id}', { id: app }))) === undefined) return;
      if (failure === undefined) log(`Backed up ${namespace}/${app}.`);
      else if (!isShared) log(`${namespace}/${app}: ${failure}`);
      // If the run has failed as a whole, that is logged already.
      else if (failure !== FAILURES.shared) this.#fail('apps', `${namespace}/${app} was not backed up: ${failure}`);
      this.#hasFailedApp ||= failure !== undefined;
      const dueMs = await this.#nextDueMs();
      // The app's team can read its record, and must not see the errors of the repository or the servers.
      const visible = isShared
        ? { failure: FAILURES.shared, failureKind: 'shared' }
        : { failure, failureKind: failure && 'app' };
      await updateBackupRecord(client, app, { ...result, ...visible, dueMs });
    } catch (error) {
      this.#fail('record', `The result of ${namespace}/${app} was not recorded: ${errorMessage(error)}`);
    }
  }

  #fail(kind: FailureKind, text: string): void {
    this.#deps.log(oneLine(text));
    this.#failure ??= { kind, text };
  }

  async #recordEnd(change: BackupRecord): Promise<boolean> {
    const { kind, text } = this.#failure ?? {};
    await this.#recordRegion({ ...change, failure: text, failureKind: kind, dueMs: await this.#nextDueMs() });
    return this.#failure === undefined && !this.#hasFailedApp;
  }

  #recordRegion(change: BackupRecord): Promise<void> {
    return retry({ ...RETRY, maxAttempts: 5 }, () => updateBackupRecord(this.#client, REGION_RECORD, change));
  }

  /** Reads the settings again, because the schedule may change during a run. */
  async #nextDueMs(): Promise<number | undefined> {
    const settings = await readSettings(this.#client);
    return settings && nextRunMs(settings);
  }
}
