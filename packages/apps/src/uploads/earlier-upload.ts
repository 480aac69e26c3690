import { UnexpectedResponse } from '@steppe/api';
import { readBody } from '@steppe/runtime/http/internal';
import type { Session } from '../events.js';
import { releaseAt, type AppState } from '../record/app-state.js';
import { rightsOf } from '../record/job-rights.js';

/** The source of a tree with this name that a release of the app has. Edits of the job do not count, because a deployment undoes them. */
export async function findUpload(
  { client, signal }: Session,
  { versions, record, isRecorded }: AppState,
  name: string,
): Promise<string | undefined> {
  const source = versions
    .filter(({ Version }) => !isRecorded || (releaseAt(record, Version)?.Spec ?? null) !== null)
    .flatMap((job) => rightsOf(job).artifacts)
    .find((each) => each.source.endsWith(`/${name}.tar.gz`))?.source;
  if (source === undefined) return undefined;
  const digest = source.slice('upload::'.length, source.indexOf('/'));
  try {
    // A region that was restored from a snapshot has lost the content.
    const { body } = await client.send('GET', `/v1/upload/${digest}`, {
      signal,
    });
    await readBody(body, 0, { truncate: true });
    return source;
  } catch (error) {
    if (error instanceof UnexpectedResponse) return undefined;
    throw error;
  }
}
