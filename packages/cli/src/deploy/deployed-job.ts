import { UnexpectedResponse, type Job, type Task } from '@steppe/api';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';

/** The key of `meta` that lets `steppe deploy` replace a job. */
export const OWNER_KEY = 'steppe_deploy';
/** The key of `meta` with the files that `-env-file` has named, which later deployments must not upload either. */
export const ENV_FILES_KEY = 'steppe_deploy_env_files';

export const isFromDeploy = (job: Job): boolean => job.Meta?.[OWNER_KEY] === 'true';

export const envFilesOf = (job: Job | undefined): readonly string[] =>
  tryDecodeJson(v.array(v.string()), job?.Meta?.[ENV_FILES_KEY] ?? '') ?? [];

export const taskOf = (job: Job | undefined): Task | undefined => job?.TaskGroups?.[0]?.Tasks?.[0];

export const unlessMissing = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status === 404) return undefined;
    throw error;
  });
