import { VERSION_HEADER } from '@steppe/domain/internal';

/** Sends a `GET` without a token, and resolves with any status. */
type Get = (path: string) => Promise<{ readonly status: number; header(name: string): unknown }>;

/** Releases that do not name their version, newest first, each with a route that it has added and that refuses `GET`. */
const SILENT_RELEASES = [
  ['0.3.0', '/v1/operator/backup/verified'],
  ['0.2.0', '/v1/join/enroll'],
] as const;

/** The version of Steppe that an agent runs; `undefined` if it does not answer, or is older than 0.2.0. */
export async function fetchRunningVersion(get: Get): Promise<string | undefined> {
  try {
    const named = (await get('/v1/agent/health?stale')).header(VERSION_HEADER.toLowerCase());
    if (typeof named === 'string') return /^[\w.+-]{1,40}$/.test(named) ? named : undefined;
    for (const [version, path] of SILENT_RELEASES) if ((await get(path)).status === 405) return version;
  } catch {
    // The callers have other ways to say that the agent is silent.
  }
  return undefined;
}
