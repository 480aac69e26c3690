import { isAppPart, marksOf, partId } from '#app-marks';
import type { ApiClient } from '../api-client.js';

/** Names the other jobs of an app, which a purge of its service job leaves. Returns `undefined` if the token sees none. */
export async function readPurgeWarning(
  client: Pick<ApiClient, 'get'>,
  { id, namespace }: { readonly id: string; readonly namespace: string },
): Promise<string | undefined> {
  if (id.includes('/')) return undefined;
  const jobs = await client.get('/v1/jobs', { namespace, prefix: partId(id, ''), meta: true }).catch(() => []);
  const parts = jobs.filter((job) => job.ParentID === '' && isAppPart(marksOf(job))).map(({ ID }) => `"${ID}"`);
  if (parts.length === 0) return undefined;
  return `The purge leaves the app's stored values and its other jobs: ${parts.join(', ')}. \`steppe app destroy\` deletes them too.`;
}
