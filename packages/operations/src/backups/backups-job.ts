// The periodic job of the backups, and the settings that it is made from.
import type { ApiClient, JobInput } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { nanoseconds, programTask, type ShippedProgram } from '@steppe/apps/internal';
import { nextLaunch } from '@steppe/domain/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { BACKUPS_JOB } from './stored-secrets.js';

export const TRIAL_JOB = 'trial';
export const BACKUP_TASK = 'backup';
const META = 'steppe_backups';
/** A run that hangs must end, so that it is missed, and the next one can start. */
const MAX_RUN_MS = 20 * 3_600_000;

const SETTINGS = v.object({
  at: v.string(),
  timeZone: v.string(),
  keepDaily: v.number(),
  keepWeekly: v.number(),
  keepMonthly: v.number(),
  memory: v.number(),
  nodeId: v.string(),
  /** Patterns of the volumes that are not backed up. */
  exclude: v.optional(v.array(v.string())),
});

export type BackupSettings = v.InferOutput<typeof SETTINGS>;

export const DEFAULT_SETTINGS = {
  at: '0 3 * * *',
  timeZone: 'UTC',
  keepDaily: 7,
  keepWeekly: 4,
  keepMonthly: 6,
  memory: 512,
};

/** Resolves to `undefined` while backups are off. */
export async function readSettings(client: ApiClient): Promise<BackupSettings | undefined> {
  const job = await unlessMissing(client.get('/v1/job/{id}', BACKUPS_JOB));
  return tryDecodeJson(SETTINGS, job?.Meta?.[META] ?? '');
}

export const nextRunMs = ({ at, timeZone }: Pick<BackupSettings, 'at' | 'timeZone'>): number | undefined =>
  nextLaunch({ enabled: true, spec: at, specs: [], specType: 'cron', prohibitOverlap: true, timeZone }, Date.now());

export const backupsJob = (settings: BackupSettings, program: ShippedProgram): JobInput => ({
  ...batchJob(BACKUPS_JOB.id, settings, program, MAX_RUN_MS),
  Meta: { [META]: JSON.stringify(settings) },
  Periodic: { Specs: [settings.at], SpecType: 'cron', ProhibitOverlap: true, TimeZone: settings.timeZone },
});

export const trialJob = (settings: BackupSettings, program: ShippedProgram): JobInput =>
  batchJob(TRIAL_JOB, settings, program, 300_000);

function batchJob(id: string, { nodeId, memory }: BackupSettings, program: ShippedProgram, maxMs: number): JobInput {
  const task = {
    Name: BACKUP_TASK,
    ...programTask(program, { args: [id], heartbeat: '5m' }),
    Identity: { Env: true },
    // This leaves time for restic to remove its lock, and for the program to record the interruption.
    KillTimeout: nanoseconds(20_000),
    Resources: { CPU: 100, MemoryMB: memory },
  };
  const group = {
    Name: BACKUP_TASK,
    MaxRunDuration: nanoseconds(maxMs),
    RestartPolicy: { Attempts: 0, Mode: 'fail' },
    ReschedulePolicy: { Attempts: 0, Unlimited: false },
    Tasks: [task],
  } as const;
  return {
    ID: id,
    Name: id,
    Namespace: BACKUPS_JOB.namespace,
    Type: 'batch',
    NodePool: 'all',
    Constraints: [{ LTarget: '${node.unique.id}', Operand: '=', RTarget: nodeId }],
    TaskGroups: [group],
  };
}
