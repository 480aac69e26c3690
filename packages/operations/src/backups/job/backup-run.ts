import type { ApiClient } from '@steppe/api';
import { statusOf, unlessMissing } from '@steppe/api/internal';
import { judgeBackup, updateBackupRecord, type BackupRecord } from '@steppe/apps/internal';
import { retry, withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { hostname } from 'node:os';
import { carryOver, listOwnRecords, REGION_RECORD, type BackupRecords } from '../backup-records.js';
import { nextRunMs, readSettings } from '../backups-job.js';
import type { BackupTarget } from '../covered-volumes.js';
import { FAILURES, type FailureKind } from '../failures.js';
import type { BackupListing } from '../restic.js';
import { chooseExpired } from '../retention.js';
import { BACKUPS_JOB } from '../stored-secrets.js';
import { saveTraefik } from '../traefik-copy.js';
import { backUpRegion } from './back-up-region.js';
import { backUpTargets } from './back-up-targets.js';
import { dueParts, findCorruption } from './check-repository.js';
import { prepareTargets } from './prepare-targets.js';
import { RETRY, type RunDeps } from './run-deps.js';
import { awaitLocks, type LockContext } from './stale-locks.js';

/** A run that starts this much after its due time still counts as punctual. */
const START_SLACK_MS = 120_000;
const TRAEFIK_TIMEOUT_MS = 900_000;

/**
 * One run of the backups: a check of the repository, the region, the apps and volumes, and then retention. It records
 * each result as soon as it is known.
 */
export class BackupRun {
  readonly #deps: RunDeps;
  readonly #client: ApiClient;
  readonly #saveRegion: typeof backUpRegion;
  /** The first failure that concerns more than a single app. */
  #failure: { readonly kind: FailureKind; readonly text: string } | undefined;
  #hasFailedTarget = false;
  /** While the repository is corrupt, a new backup counts only if it can be read back. */
  #isCorrupt = false;

  constructor(deps: RunDeps, saveRegion: typeof backUpRegion = backUpRegion) {
    this.#saveRegion = saveRegion;
    this.#deps = { ...deps, open: (signal) => deps.open(signal, this.#isCorrupt) };
    this.#client = deps.local(BACKUPS_JOB.namespace);
  }

  /** Resolves to whether every step has succeeded. */
  async run(): Promise<boolean> {
    const records = await this.#awaitEarlierRuns();
    const locks = await this.#recordStart(records.region);
    const parts = dueParts(records.region ?? {}, Date.now());
    const [targets, isOpen] = await Promise.all([
      readSettings(this.#client).then((settings) => prepareTargets(settings?.exclude ?? [], this.#deps)),
      this.#openRepository(parts, locks),
    ]);
    if (!isOpen) {
      for (const target of targets) await this.#recordTarget(target, { failure: FAILURES.shared, isShared: true });
      return this.#recordEnd({});
    }
    const hasCompleteBackup = await this.#backUpRegion();
    await backUpTargets(targets, { ...this.#deps, record: (target, result) => this.#recordTarget(target, result) });
    const isSound = !this.#isCorrupt || (await this.#confirmRepair(parts));
    // Without a complete new backup of the region, an old one may have the only copy of an upload.
    const isClean = hasCompleteBackup && isSound && (await this.#finishRepository(locks));
    return this.#recordEnd({
      ...(isSound && { checkedPart: parts.at(-1), checkedMs: locks.interrupted.untilMs }),
      ...(isClean && { lockedSinceMs: undefined, lockedBy: undefined }),
    });
  }

  /** A manual run can start beside a scheduled one, and its retention would delete the other's unfinished snapshots. */
  #awaitEarlierRuns(): Promise<BackupRecords> {
    const { jobId, log, signal } = this.#deps;
    const onRetry = (error: unknown, { failures }: { readonly failures: number }): void => {
      if (failures === 1) log(`Waiting: ${errorMessage(error)}`);
    };
    return retry({ ...RETRY, signal, onRetry, isRetryable: (error) => statusOf(error) !== 403 }, async () => {
      const records = await listOwnRecords(this.#client);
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

  /** Checks the repository, and repairs what it can. Resolves to whether it accepts backups. */
  async #openRepository(parts: readonly number[], locks: LockContext): Promise<boolean> {
    const { open, log, warn, signal } = this.#deps;
    try {
      const restic = await open(signal);
      const [findings] = await Promise.all([findCorruption(restic, parts), awaitLocks(restic, 'shared', locks)]);
      if (findings === undefined) return true;
      this.#isCorrupt = true;
      log('The repository has lost data. Repairing it, and reading each new backup back.');
      warn(findings);
      await awaitLocks(restic, 'exclusive', locks)
        .then(() => restic.repair(findings))
        .catch((error: unknown) => log(oneLine(`The repair has failed: ${errorMessage(error)}`)));
      return true;
    } catch (error) {
      this.#fail('repository', `${FAILURES.repository}: ${errorMessage(error)}`);
      return false;
    }
  }

  /** The new backups have stored again whatever the volumes still have. Resolves to whether that was all. */
  async #confirmRepair(parts: readonly number[]): Promise<boolean> {
    const { open, log, signal } = this.#deps;
    const findings = await open(signal)
      .then((restic) => findCorruption(restic, parts))
      .catch(errorMessage);
    if (findings === undefined) log('The repository is repaired.');
    else this.#fail('corrupt', `${FAILURES.corrupt}. Nothing is deleted until \`restic check --read-data\` passes.`);
    return findings === undefined;
  }

  /** Resolves to whether the repository now has a backup of the region with all of its uploads. */
  async #backUpRegion(): Promise<boolean> {
    try {
      const { createdMs, missingUploads } = await this.#saveRegion(this.#deps);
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

  /**
   * Stores the program of the ingress, and deletes the backups that the settings do not keep.
   * @returns whether that has succeeded, and no lock remains
   */
  async #finishRepository(locks: LockContext): Promise<boolean> {
    const { open, signal } = this.#deps;
    try {
      await retry({ ...RETRY, maxAttempts: 2, signal }, async () => {
        const restic = await open(signal);
        // No restic of this run writes any more, so a lock that one of them has left is abandoned too.
        const own = { ...locks, interrupted: { ...locks.interrupted, untilMs: Date.now() } };
        const [listing] = await Promise.all([restic.list(), awaitLocks(restic, 'exclusive', own)]);
        await this.#backUpTraefik(listing);
        const settings = await readSettings(this.#client);
        if (settings !== undefined)
          await restic.retain(listing, own.interrupted.fromMs, (backups) => chooseExpired(backups, settings));
      });
      return true;
    } catch (error) {
      this.#fail('retention', `${FAILURES.retention}: ${errorMessage(error)}`);
      return false;
    }
  }

  async #backUpTraefik({ backups }: BackupListing): Promise<void> {
    const { connect, open, signal: stop } = this.#deps;
    await withDeadline({ clock: RETRY.clock, timeoutMs: TRAEFIK_TIMEOUT_MS, signals: [stop] }, async (signal) =>
      saveTraefik({ client: (await connect())(''), signal }, await open(signal), backups),
    ).catch((error: unknown) => this.#fail('ingress', `${FAILURES.ingress}: ${errorMessage(error)}`));
  }

  async #recordTarget(target: BackupTarget, result: BackupRecord): Promise<void> {
    const { local, log } = this.#deps;
    const { failure, isShared = false } = result;
    const { label, record } = target;
    const client = local(record.namespace);
    try {
      // An app that was destroyed during the run must not get a new record.
      if ('app' in target && (await unlessMissing(client.get('/v1/job/{id}', { id: target.app }))) === undefined)
        return;
      if (failure === undefined) log(`Backed up ${label}.`);
      else if (!isShared) log(`${label}: ${failure}`);
      // If the run has failed as a whole, that is logged already.
      else if (failure !== FAILURES.shared) this.#fail('apps', `${label} was not backed up: ${failure}`);
      this.#hasFailedTarget ||= failure !== undefined;
      const dueMs = await this.#nextDueMs();
      // The app's team can read its record, and must not see the errors of the repository or the servers.
      const visible = isShared
        ? { failure: FAILURES.shared, failureKind: 'shared' }
        : { failure, failureKind: failure && 'app' };
      await updateBackupRecord(client, record.app, { ...result, ...visible, dueMs });
    } catch (error) {
      this.#fail('record', `The result of ${label} was not recorded: ${errorMessage(error)}`);
    }
  }

  #fail(kind: FailureKind, text: string): void {
    this.#deps.log(oneLine(text));
    // Corruption is the only critical failure, so no other may hide it.
    if (this.#failure === undefined || kind === 'corrupt') this.#failure = { kind, text };
  }

  async #recordEnd(change: BackupRecord): Promise<boolean> {
    const { kind, text } = this.#failure ?? {};
    await this.#recordRegion({ ...change, failure: text, failureKind: kind, dueMs: await this.#nextDueMs() });
    return this.#failure === undefined && !this.#hasFailedTarget;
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
