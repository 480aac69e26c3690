import { UnexpectedResponse, type ApiClient, type AppRelease } from '@steppe/api';
import type { AppState } from './app-state.js';

/** Whether a deployment may reuse the uploads and settings of a release without checking them. */
export type Trust = (release: AppRelease | undefined) => boolean;

/** Returns a test that trusts the releases that the caller's own token or a management token has built. */
export async function readTrust(client: ApiClient, { record }: AppState): Promise<Trust> {
  const trusted = new Set(['management']);
  if (record.Releases.some(({ Builder }) => Builder !== undefined && !trusted.has(Builder))) {
    try {
      trusted.add((await client.get('/v1/acl/token/self')).AccessorID);
    } catch (error) {
      // The servers refuse this request for a credential that is not an ACL token.
      if (!(error instanceof UnexpectedResponse)) throw error;
    }
  }
  return (release) => release?.Builder !== undefined && trusted.has(release.Builder);
}
