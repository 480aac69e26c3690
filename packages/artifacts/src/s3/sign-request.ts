import { AwsV4Signer } from 'aws4fetch';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ArtifactSource } from '../source/artifact-source.js';

interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Returns the SigV4 headers for an S3 request, with credentials from the job's options, the environment or the shared
 * credentials file. Without credentials there are none, because the object may be public.
 */
export async function signRequest(
  { url, options }: ArtifactSource,
  environment: Environment,
): Promise<Readonly<Record<string, string>>> {
  const credentials = credentialsOf(options, environment);
  if (credentials === undefined) return {};
  const { accessKeyId, secretAccessKey, sessionToken } = credentials;
  const region = options['region'] ?? regionOf(url.hostname) ?? environment['AWS_REGION'] ?? 'us-east-1';
  const signer = new AwsV4Signer({
    url: url.href,
    service: 's3',
    region,
    accessKeyId,
    secretAccessKey,
    ...(sessionToken === undefined ? {} : { sessionToken }),
  });
  const { headers } = await signer.sign();
  return Object.fromEntries([...headers].filter(([name]) => name !== 'host'));
}

/** Finds the region in hosts such as `s3.eu-west-1.amazonaws.com` and `bucket.s3-eu-west-1.amazonaws.com`. */
const regionOf = (host: string): string | undefined =>
  /(?:^|\.)s3[.-]([a-z]+(?:-[a-z]+)+-\d+)\.amazonaws\.com/.exec(host)?.[1];

function credentialsOf(options: ArtifactSource['options'], environment: Environment): AwsCredentials | undefined {
  const {
    aws_access_key_id: accessKeyId,
    aws_access_key_secret: secretAccessKey,
    aws_access_token: sessionToken,
    aws_profile: profile,
  } = options;
  if (accessKeyId !== undefined && secretAccessKey !== undefined) return { accessKeyId, secretAccessKey, sessionToken };
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret, AWS_SESSION_TOKEN: token } = environment;
  if (profile === undefined && id !== undefined && secret !== undefined) {
    return { accessKeyId: id, secretAccessKey: secret, sessionToken: token };
  }
  const file = environment['AWS_SHARED_CREDENTIALS_FILE'] ?? join(environment['HOME'] ?? '/', '.aws/credentials');
  return inFile(file, profile ?? environment['AWS_PROFILE'] ?? 'default');
}

function inFile(path: string, profile: string): AwsCredentials | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
  const sections = text.split(/^\s*\[/m).map((section) => section.split(/\]\s*$/m));
  const [, body = ''] = sections.find(([name]) => name?.trim() === profile) ?? [];
  const values = new Map([...body.matchAll(/^\s*(\w+)\s*=\s*(\S+)\s*$/gm)].map(([, name, value]) => [name, value]));
  const [accessKeyId, secretAccessKey] = [values.get('aws_access_key_id'), values.get('aws_secret_access_key')];
  if (accessKeyId === undefined || secretAccessKey === undefined) return undefined;
  return { accessKeyId, secretAccessKey, sessionToken: values.get('aws_session_token') };
}
