// One run: the region, then the apps, then retention. It records each result as soon as it is known.
import type { ApiClient } from '@steppe/api';
import { statusOf, unlessMissing } from '@steppe/api/internal';
import {
  backupRecordId,
  judgeBackup,
  readAppState,
  requireDeployed,
  updateBackupRecord,
  type BackupRecord,
} from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { raceDeadline, retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { createReadStream, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { writeBackup } from '../file/write-backup.js';
import { carried, listRecords, REGION_RECORD, type BackupRecords, type OwnedRecord } from '../backup-records.js';
import { nextRunMs, policyOf, readSettings } from '../backups-job.js';
import { listAppsWithVolumes, type AppWithVolumes } from '../covered-volumes.js';
import { CLUSTER_FILE } from '../repository.js';
import type { Restic } from '../restic.js';
import { BACKUPS_JOB } from '../stored-secrets.js';
import { backUpApps, volumeIdsOf } from './back-up-apps.js';
import type { Connect } from './find-server.js';
import { awaitLocks, type LockContext } from './stale-locks.js';

const clock = new SystemClock();
const HOUR_MS = 3_600_000;
/** A team cannot see whether a run is still at work, so its backup counts as missed after this time. */
const APP_DUE_MS = 4 * HOUR_MS;
const START_SLACK_MS = 120_000;
/** The errors of the repository are not for the team. */
const SHARED_FAILURE = 'Its backup has failed, for a cause outside the app';
const RETRY = { clock, backoff: { baseMs: 1_000, maxMs: 10_000 } };

export interface RunDeps {
  /** Reaches the agent of the node, which works even if no server can be reached directly. */
  readonly local: Connect;
  readonly connect: () => Promise<Connect>;
  readonly open: (signal: AbortSignal) => Promise<Pick<Restic, 'store' | 'retain' | 'run'>>;
  readonly passphrase: string;
  /** The ID of the job of this run. */
  readonly jobId: string;
  /** Where the backup of the region waits for restic. */
  readonly file: string;
  readonly say: (text: string) => void;
  /** For the output of apps, which only the log of this job may show. */
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal;
}

export class BackupRun {
  readonly #deps: RunDeps;
  readonly #client: ApiClient;
  /** The first failure that is not that of a single app. */
  #failure: string | undefined;
  #hasFailedApp = false;

  constructor(deps: RunDeps) {
    this.#deps = deps;
    this.#client = deps.local(BACKUPS_JOB.namespace);
  }

  /** @returns whether everything has succeeded */
  async run(): Promise<boolean> {
    const { open, connect, say, warn, signal } = this.#deps;
    const records = await this.#awaitTurn();
    const untilMs = Date.now();
    const fromMs = records.region?.lockedSinceMs ?? untilMs;
    const lockedBy = records.region?.lockedBy ?? hostname();
    const locks = { interrupted: { fromMs, untilMs, host: lockedBy }, signal, say };
    // An earlier run that has not ended well gets no benefit of the doubt.
    const missed = records.region && judgeBackup(records.region, untilMs, fromMs < untilMs ? 0 : START_SLACK_MS);
    await this.#recordRegion({ ...carried(missed), dueMs: untilMs, lockedSinceMs: fromMs, lockedBy });
    const apps = await this.#announce(records);
    try {
      await awaitLocks(await open(signal), 'shared', locks);
    } catch (error) {
      this.#fail(`The repository cannot be used: ${errorMessage(error)}`);
      for (const app of apps) await this.#recordApp(app, { failure: SHARED_FAILURE, isShared: true });
      return this.#finish({});
    }
    const isWhole = await this.#backUpRegion().catch((error: unknown) => {
      this.#fail(`The region was not backed up: ${errorMessage(error)}`);
      return true;
    });
    await backUpApps(apps, { connect, open, warn, signal, record: (app, change) => this.#recordApp(app, change) });
    const isTidy = isWhole && (await this.#retain(locks));
    return this.#finish(isTidy ? { lockedSinceMs: undefined, lockedBy: undefined } : {});
  }

  /** A manual run can start beside another, whose unfinished snapshots its retention would delete. */
  #awaitTurn(): Promise<BackupRecords> {
    const { jobId, say, signal } = this.#deps;
    const onRetry = (error: unknown, { failures }: { readonly failures: number }): void => {
      if (failures === 1) say(`Waiting: ${errorMessage(error)}`);
    };
    return retry({ ...RETRY, signal, onRetry, isRetryable: (error) => statusOf(error) !== 403 }, async () => {
      const records = await listRecords(this.#client);
      if (records.runs[0]?.ID !== jobId) throw new Error('an earlier run has not ended.');
      return records;
    });
  }

  /**
   * Makes the results of all apps due. The backup of the region then knows the volumes that the backups of the apps are from.
   * @returns the apps in their order: namespaces take turns, and within each, those that have failed come last
   */
  async #announce({ apps: records }: BackupRecords): Promise<readonly AppWithVolumes[]> {
    const { local, warn } = this.#deps;
    const apps = await listAppsWithVolumes(this.#client);
    const isSame = (a: OwnedRecord, b: AppWithVolumes): boolean => a.namespace === b.namespace && a.app === b.app;
    for (const { namespace, app } of records.filter((record) => !apps.some((each) => isSame(record, each))))
      await local(namespace).delete('/v1/job/{id}', { id: backupRecordId(app), purge: true });
    const known = apps.map((app) => ({ ...app, record: records.find((each) => isSame(each, app)) }));
    for (const { namespace, app, record } of known) {
      try {
        const state = requireDeployed(await readAppState(local(namespace), { name: app, caller: 'command' }));
        const volumes = { ...volumeIdsOf(state), ...record?.volumes };
        await updateBackupRecord(local(namespace), app, {
          ...carried(record && judgeBackup(record, Date.now())),
          volumes,
          dueMs: Date.now() + APP_DUE_MS,
        });
      } catch (error) {
        // Its turn will meet the same fault, and report it.
        warn(`${namespace}/${app}: ${errorMessage(error)}`);
      }
    }
    const hasFailed = ({ record }: (typeof known)[number]): number => Number(record?.failure !== undefined);
    const sorted = known.toSorted((a, b) => hasFailed(a) - hasFailed(b));
    return sorted
      .map((app, at) => ({ app, turn: sorted.slice(0, at).filter((each) => each.namespace === app.namespace).length }))
      .toSorted((a, b) => a.turn - b.turn)
      .map(({ app }) => app);
  }

  /** @returns false if the file lacks uploads, of which older backups may have the only copy */
  #backUpRegion(): Promise<boolean> {
    const { connect, open, passphrase, file, say, signal } = this.#deps;
    const attempt = async (limit: AbortSignal): Promise<boolean> => {
      const server = await connect();
      const { createdMs, missingUploads } = await writeBackup(file, passphrase, {
        connect: () => server(''),
        region: '',
      });
      await (await open(limit)).store(CLUSTER_FILE, createReadStream(file));
      await this.#client.put('/v1/operator/backup/verified', { created: createdMs });
      await this.#recordRegion({ goodMs: createdMs });
      say('Backed up the region.');
      const [lost] = missingUploads;
      if (lost !== undefined)
        this.#fail(
          `No server has the upload ${lost.digest} of the namespace ${lost.namespace}, so no old backup is deleted. Deploy its job again.`,
        );
      return lost === undefined;
    };
    return raceDeadline({ clock, timeoutMs: 2 * HOUR_MS, signals: [signal] }, (limit) =>
      retry({ ...RETRY, maxAttempts: 2, signal: limit }, () => attempt(limit)),
    ).finally(() => rmSync(file, { force: true }));
  }

  /** @returns whether it has succeeded */
  async #retain(locks: LockContext): Promise<boolean> {
    const { open, signal } = this.#deps;
    try {
      await retry({ ...RETRY, maxAttempts: 2, signal }, () =>
        withErrorPrefix('Old backups were not deleted: ', async () => {
          const restic = await open(signal);
          await awaitLocks(restic, 'exclusive', locks);
          const settings = await readSettings(this.#client);
          if (settings !== undefined) await restic.retain(policyOf(settings));
        }),
      );
      return true;
    } catch (error) {
      this.#fail(errorMessage(error));
      return false;
    }
  }

  async #recordApp({ namespace, app }: AppWithVolumes, change: BackupRecord): Promise<void> {
    const { local, say } = this.#deps;
    const { failure, isShared = false } = change;
    const client = local(namespace);
    try {
      if ((await unlessMissing(client.get('/v1/job/{id}', { id: app }))) === undefined) return;
      if (failure === undefined) say(`Backed up ${namespace}/${app}.`);
      else if (!isShared) say(`${namespace}/${app}: ${failure}`);
      else if (failure !== SHARED_FAILURE) this.#fail(`${namespace}/${app} was not backed up: ${failure}`);
      this.#hasFailedApp ||= failure !== undefined;
      const shown = isShared ? SHARED_FAILURE : failure;
      await updateBackupRecord(client, app, { ...change, failure: shown, dueMs: await this.#nextMs() });
    } catch (error) {
      this.#fail(`The result of ${namespace}/${app} was not recorded: ${errorMessage(error)}`);
    }
  }

  /** @param text - quotes other programs only after its first colon, where notifications cut it */
  #fail(text: string): void {
    this.#deps.say(oneLine(text));
    this.#failure ??= text;
  }

  async #finish(change: BackupRecord): Promise<boolean> {
    await this.#recordRegion({ ...change, failure: this.#failure, dueMs: await this.#nextMs() });
    return this.#failure === undefined && !this.#hasFailedApp;
  }

  #recordRegion(change: BackupRecord): Promise<void> {
    return retry({ ...RETRY, maxAttempts: 5 }, () => updateBackupRecord(this.#client, REGION_RECORD, change));
  }

  /** The schedule may change during a run. */
  async #nextMs(): Promise<number | undefined> {
    const settings = await readSettings(this.#client);
    return settings && nextRunMs(settings);
  }
}
