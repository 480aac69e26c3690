// Finds the Traefik of an ingress that runs it as a program of its node, so that other machines can get it.
import type { ApiClient } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { findRunningIngress, ingressSettingsOf, readRunningTraefik, type Session } from '@steppe/apps/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { readBody } from '@steppe/runtime/http/internal';
import { TRAEFIK_FILE } from './repository.js';
import type { Chunks } from './restic-process.js';
import type { Restic, StoredBackup } from './restic.js';

const MAX_BYTES = 2 ** 30;
/** A writer of the ingress's job chooses the path, so only places for programs that no package manages are filled. */
const INSTALLABLE = /^(?:\/usr\/local\/s?bin\/|\/opt\/(?:\w[\w.-]*\/){1,4})?traefik[\w.-]*$/;

/** Where a machine must have Traefik, or `undefined` if the ingress needs no program that Steppe may install. */
export async function findTraefikPath(client: ApiClient): Promise<string | undefined> {
  const job = await unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB));
  const { driver, source = '' } = ingressSettingsOf(job) ?? {};
  if (job?.Stop !== false || driver !== 'exec' || !INSTALLABLE.test(source)) return undefined;
  return source.startsWith('/') ? source : `/usr/local/bin/${source}`;
}

/** Reads the program that the ingress runs. */
export async function* readTraefik(session: Pick<Session, 'client' | 'signal'>): Chunks {
  const running = await findRunningIngress(session.client);
  if (running === undefined) throw new Error('the ingress does not run');
  let bytes = 0;
  for await (const chunk of readRunningTraefik(session, running.ID, 'program')) {
    bytes += chunk.length;
    if (bytes > MAX_BYTES) throw new Error('the program of the ingress is larger than 1 GiB');
    yield chunk;
  }
}

/** Stores the program of the ingress, unless the newest copy in the repository is the same. */
export async function saveTraefik(
  session: Pick<Session, 'client' | 'signal'>,
  restic: Pick<Restic, 'store'>,
  stored: readonly StoredBackup[],
): Promise<void> {
  const running = (await findTraefikPath(session.client)) && (await findRunningIngress(session.client));
  if (!running) return;
  const output = await readBody(readRunningTraefik(session, running.ID, 'digest'), 1_024);
  const [digest = ''] = /^[\da-f]{64}/.exec(String(output)) ?? [];
  if (stored.findLast(({ file }) => file === TRAEFIK_FILE)?.digest !== digest)
    await restic.store(TRAEFIK_FILE, readTraefik(session), { digest });
}
