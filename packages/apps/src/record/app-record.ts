import type { ApiClient, App } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import type { AppState } from './app-state.js';

export const readRecord = (client: ApiClient, { name }: AppState): Promise<App | undefined> =>
  unlessMissing(client.get('/v1/steppe/app/{name}', { name }));

/** Updates an app's record, and creates it if it does not exist. */
export async function updateRecord(
  client: ApiClient,
  { name }: AppState,
  changes: Partial<Pick<App, 'Volumes'>>,
): Promise<void> {
  await client.put('/v1/steppe/app/{name}', { name }, changes);
}
