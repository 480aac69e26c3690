import { AwsV4Signer } from 'aws4fetch';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ArtifactSource } from '../source/artifact-source.js';
import { CREDENTIALS_HINT, type CredentialHosts } from '../source/credential-hosts.js';
import { isPresigned, regionOf } from './s3-address.js';

interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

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
    jobCredentials(options) ?? (isListed ? readNodeCredentials(options['aws_profile'], process.env) : undefined);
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

function readNodeCredentials(profile: string | undefined, environment: Environment): AwsCredentials | undefined {
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret, AWS_SESSION_TOKEN: token } = environment;
  if (!profile && id !== undefined && secret !== undefined) {
    return { accessKeyId: id, secretAccessKey: secret, sessionToken: token };
  }
  const file = environment['AWS_SHARED_CREDENTIALS_FILE'] ?? join(environment['HOME'] ?? '/', '.aws/credentials');
  const found = readCredentialsFile(file, profile || environment['AWS_PROFILE'] || 'default');
  if (found === undefined && profile) throw new Error(`${file} has no keys for aws_profile ${JSON.stringify(profile)}`);
  return found;
}

function readCredentialsFile(path: string, profile: string): AwsCredentials | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
  const sections = text.split(/^[ \t\ufeff]*\[/m).map((section) => section.split(/\]\s*$/m));
  const [, body = ''] = sections.find(([name]) => name?.trim() === profile) ?? [];
  const values = new Map(
    [...body.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(\S+)[ \t]*$/gm)].map(([, name, value]) => [name, value]),
  );
  const [accessKeyId, secretAccessKey] = [values.get('aws_access_key_id'), values.get('aws_secret_access_key')];
  if (accessKeyId === undefined || secretAccessKey === undefined) return undefined;
  return { accessKeyId, secretAccessKey, sessionToken: values.get('aws_session_token') };
}
