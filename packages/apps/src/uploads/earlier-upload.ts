// This module finds uploads that a deployment can reuse. Whoever submits a release chooses the names of its uploads, so
// a name alone proves nothing about the files.
import { UnexpectedResponse } from '@steppe/api';
import { readBody } from '@steppe/runtime/http/internal';
import { isObject } from '@steppe/values/internal';
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { uploadSource, type Upload } from '#workstation';
import type { Session } from '../events.js';
import { releaseAt, type AppState } from '../record/app-state.js';
import { rightsOf } from '../record/job-rights.js';
import type { Trust } from '../record/trusted-releases.js';

/**
 * Finds the artifact source of an upload with this name in a trusted release of the app. Edited job versions are
 * ignored, because a deployment undoes edits.
 */
export async function findUpload(
  { client, signal }: Session,
  { versions, record }: AppState,
  name: string,
  trusts: Trust = () => true,
): Promise<string | undefined> {
  const source = versions
    .filter(({ Version }) => {
      const release = releaseAt(record, Version);
      return trusts(release) && (release?.Spec ?? null) !== null;
    })
    .flatMap((job) => rightsOf(job).artifacts)
    .find((each) => each.source.endsWith(`/${name}.tar.gz`))?.source;
  if (source === undefined) return undefined;
  try {
    // The content is requested, because a region that was restored from a snapshot has lost it.
    const { body } = await client.send('GET', pathOf(source), { signal });
    await readBody(body, 0, { truncate: true });
    return source;
  } catch (error) {
    if (error instanceof UnexpectedResponse) return undefined;
    throw error;
  }
}

/**
 * Whether an upload in the region has the same files as a local one. The unpacked archives are compared, because
 * versions of Node.js compress differently.
 */
export async function hasSameFiles({ client, signal }: Session, source: string, own: Upload): Promise<boolean> {
  if (source === uploadSource(own)) return true;
  const expected = await hashUnpacked(own.read(), Infinity);
  const { body } = await client.send('GET', pathOf(source), { signal });
  const found = await hashUnpacked(body, expected.size).catch((error: unknown) => {
    if (isObject(error) && String(error['code']).startsWith('Z_')) return undefined;
    throw error;
  });
  return found?.digest === expected.digest;
}

const pathOf = (source: string): string => `/v1/upload/${source.slice('upload::'.length, source.indexOf('/'))}`;

async function hashUnpacked(
  chunks: AsyncIterable<Uint8Array>,
  maxBytes: number,
): Promise<{ readonly digest: string; readonly size: number }> {
  // The callback can ignore errors, because an error destroys the last stream, which makes the loop below throw.
  const unpacked: AsyncIterable<Buffer> = pipeline(chunks, createGunzip({ chunkSize: 2 ** 20 }), () => undefined);
  const hash = createHash('sha256');
  let size = 0;
  for await (const chunk of unpacked) {
    hash.update(chunk);
    size += chunk.length;
    if (size > maxBytes) break;
  }
  return { digest: hash.digest('hex'), size };
}
