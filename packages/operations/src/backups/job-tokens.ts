// The management token with which the job of the backups reads the whole region.
import type { ApiClient } from '@steppe/api';
import type { StoredSecrets } from './stored-secrets.js';

const TOKEN_NAME = 'The job of `steppe backups`';

/** The token never expires, because it must work in a region that is restored from any backup. */
export async function createJobToken(client: ApiClient): Promise<StoredSecrets['token']> {
  const { AccessorID, SecretID } = await client.put('/v1/acl/token', {}, { Name: TOKEN_NAME, Type: 'management' });
  return { accessor: AccessorID, secret: SecretID };
}

/** Lists the accessor IDs of the job's tokens, including any that an interrupted `backups enable` has left behind. */
export const listJobTokens = async (client: ApiClient): Promise<readonly string[]> =>
  (await client.get('/v1/acl/tokens', {}))
    .filter(({ Name, Global }) => Name === TOKEN_NAME && !Global)
    .map(({ AccessorID }) => AccessorID);

/** Deletes the job's tokens, except those whose accessor IDs are in `kept`. */
export async function deleteJobTokens(client: ApiClient, kept: readonly (string | undefined)[]): Promise<void> {
  for (const id of await listJobTokens(client))
    if (!kept.includes(id)) await client.delete('/v1/acl/token/{id}', { id });
}
