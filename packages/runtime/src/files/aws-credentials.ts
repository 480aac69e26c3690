import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Environment } from './user-directories.js';

export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string | undefined;
}

/** The type of `decodeAsciiText`. Callers pass it in, because this package does not depend on `@steppe/values`. */
type Decode = (bytes: Uint8Array, name: string) => string;

/** The machine's keys, from the environment or the shared credentials file. @throws if the given profile has none */
export function readAwsCredentials(
  profile: string | undefined,
  environment: Environment,
  decode: Decode,
): AwsCredentials | undefined {
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret, AWS_SESSION_TOKEN: token } = environment;
  if (!profile && id && secret) {
    return { accessKeyId: id, secretAccessKey: secret, sessionToken: token };
  }
  const file = environment['AWS_SHARED_CREDENTIALS_FILE'] ?? join(environment['HOME'] ?? '/', '.aws/credentials');
  const found = readCredentialsFile(file, profile || environment['AWS_PROFILE'] || 'default', decode);
  if (found === undefined && profile) throw new Error(`${file} has no keys for aws_profile ${JSON.stringify(profile)}`);
  return found;
}

function readCredentialsFile(path: string, profile: string, decode: Decode): AwsCredentials | undefined {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch {
    return undefined;
  }
  const sections = decode(bytes, path)
    .split(/^[ \t]*\[/m)
    .map((section) => section.split(/\]\s*$/m));
  const [, body = ''] = sections.find(([name]) => name?.trim() === profile) ?? [];
  const values = new Map(
    [...body.matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(\S+)[ \t]*$/gm)].map(([, name, value]) => [name, value]),
  );
  const [accessKeyId, secretAccessKey] = [values.get('aws_access_key_id'), values.get('aws_secret_access_key')];
  if (accessKeyId === undefined || secretAccessKey === undefined) return undefined;
  return { accessKeyId, secretAccessKey, sessionToken: values.get('aws_session_token') };
}
