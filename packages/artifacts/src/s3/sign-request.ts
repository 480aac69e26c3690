import { readAwsCredentials, type AwsCredentials } from '@steppe/runtime/internal';
import { decodeAsciiText } from '@steppe/values';
import { AwsV4Signer } from 'aws4fetch';
import type { ArtifactSource } from '../source/artifact-source.js';
import { CREDENTIALS_HINT, type CredentialHosts } from '../source/credential-hosts.js';
import { isPresigned, regionOf } from './s3-address.js';

/**
 * Adds a SigV4 signature to the headers of an S3 request, with credentials from the job's options, the environment or the
 * shared credentials file. Without credentials there is none, because the object may be public.
 */
export async function signRequest(
  { url, options }: ArtifactSource,
  hosts: CredentialHosts,
  ownHeaders: Readonly<Record<string, string>>,
): Promise<Readonly<Record<string, string>>> {
  const isListed = hosts.has(url);
  if (options['aws_profile'] && !isListed) throw new Error(`cannot use aws_profile: ${CREDENTIALS_HINT} ${url.origin}`);
  const credentials =
    jobCredentials(options) ??
    (isListed ? readAwsCredentials(options['aws_profile'], process.env, decodeAsciiText) : undefined);
  if (credentials === undefined || isPresigned(url)) return ownHeaders;
  const { accessKeyId, secretAccessKey, sessionToken } = credentials;
  const region = options['region'] || regionOf(url.hostname) || process.env['AWS_REGION'] || 'us-east-1';
  const signer = new AwsV4Signer({
    url: url.href,
    headers: ownHeaders,
    service: 's3',
    region,
    accessKeyId,
    secretAccessKey,
    ...(sessionToken ? { sessionToken } : {}),
  });
  const { headers } = await signer.sign();
  return Object.fromEntries([...headers].filter(([name]) => name !== 'host'));
}

function jobCredentials(options: ArtifactSource['options']): AwsCredentials | undefined {
  const {
    aws_access_key_id: accessKeyId,
    aws_access_key_secret: secretAccessKey,
    aws_access_token: sessionToken,
    aws_profile: profile,
  } = options;
  if (accessKeyId || secretAccessKey || sessionToken) {
    if (profile) throw new Error('aws_profile cannot be combined with keys');
    if (!accessKeyId || !secretAccessKey)
      throw new Error('both aws_access_key_id and aws_access_key_secret are needed');
    return { accessKeyId, secretAccessKey, sessionToken };
  }
  return undefined;
}
