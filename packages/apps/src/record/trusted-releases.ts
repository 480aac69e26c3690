import { UnexpectedResponse, type ApiClient, type AppRelease } from '@steppe/api';
import type { AppState } from './app-state.js';

/** Whether a deployment may take something from a release unseen. */
export type Trust = (release: AppRelease | undefined) => boolean;

/** A deployment trusts what its own token has built, or a management token. */
export async function readTrust(client: ApiClient, { record }: AppState): Promise<Trust> {
  const trusted = new Set(['management']);
  if (record.Releases.some(({ Builder }) => Builder !== undefined && !trusted.has(Builder))) {
    try {
      trusted.add((await client.get('/v1/acl/token/self')).AccessorID);
    } catch (error) {
      // Not every credential is a token.
      if (!(error instanceof UnexpectedResponse)) throw error;
    }
  }
  return (release) => release?.Builder !== undefined && trusted.has(release.Builder);
}
