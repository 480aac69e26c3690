// The secrets of the backups' job. They are stored in a variable, because many tokens may read a job specification.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { BACKUPS_NAMESPACE } from '@steppe/domain/internal';
import { variablesIn, type Repository } from './repository.js';

export const BACKUPS_JOB = { namespace: BACKUPS_NAMESPACE, id: 'backups' } as const;

export interface StoredSecrets {
  readonly repository: Repository;
  /** The job's own management token. */
  readonly token: { readonly accessor: string; readonly secret: string };
  /** The CAs at the time of `enable`, for a region that does not rotate them itself. */
  readonly ca: string;
}

/** The tasks of a job may read this variable without a policy. */
export const secretsVariable = (job: string): { readonly namespace: string; readonly path: string } => ({
  namespace: BACKUPS_NAMESPACE,
  path: `nomad/jobs/${job}`,
});

/** Resolves to `undefined` while backups are off. */
export async function readStoredSecrets(
  client: ApiClient,
  job: string = BACKUPS_JOB.id,
): Promise<StoredSecrets | undefined> {
  const items = (await unlessMissing(client.get('/v1/var/{path}', secretsVariable(job))))?.Items;
  if (!items) return undefined;
  const { url = '', passphrase = '', accessor = '', secret = '', ca = '' } = items;
  return { repository: { url, passphrase, credentials: variablesIn(items) }, token: { accessor, secret }, ca };
}

export async function storeSecrets(client: ApiClient, job: string, secrets: StoredSecrets): Promise<void> {
  const { url, passphrase, credentials } = secrets.repository;
  const Items = { ...credentials, url, passphrase, ...secrets.token, ca: secrets.ca };
  await client.put('/v1/var/{path}', secretsVariable(job), { Items });
}
