import { downloadText } from '../http/http-download.js';
import type { HttpRequest } from '../http/http-get.js';
import type { ArtifactSource } from '../source/artifact-source.js';
import type { CredentialHosts } from '../source/credential-hosts.js';
import { splitBucket } from './s3-address.js';
import { signRequest } from './sign-request.js';

const MAX_PAGE_BYTES = 10 * 1024 * 1024;

/** An object in S3 and its path below the directory. */
export interface FoundObject {
  readonly source: ArtifactSource;
  readonly path: string;
}

/** Lists the objects below a key. @param http - settings for the requests */
export async function* listObjects(
  source: ArtifactSource,
  http: Omit<HttpRequest, 'url'>,
  hosts: CredentialHosts,
): AsyncGenerator<FoundObject> {
  const { bucket, key } = splitBucket(source.url);
  const prefix = key === '' ? '' : key.replace(/(?<!\/)\/*$/, '/');
  for (let next: string | undefined = ''; next !== undefined; ) {
    const url = new URL(bucket);
    const query = {
      'list-type': '2',
      'encoding-type': 'url',
      prefix,
      ...(next === '' ? {} : { 'continuation-token': next }),
    };
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
    const headers = await signRequest({ ...source, url }, hosts, http.headers);
    const page = await downloadText({ ...http, url, headers }, MAX_PAGE_BYTES);
    for (const [, encoded = ''] of page.matchAll(/<Key>([^<]*)<\/Key>/g)) {
      const name = decodeURIComponent(encoded.replaceAll('+', ' '));
      // Some tools create empty objects for directories.
      if (name.endsWith('/')) continue;
      const object = new URL(bucket);
      object.pathname = `${bucket.pathname}${name.split('/').map(encodeURIComponent).join('/')}`;
      yield { source: { ...source, url: object }, path: name.slice(prefix.length) };
    }
    next = /<NextContinuationToken>([^<]+)</.exec(page)?.[1];
  }
}
