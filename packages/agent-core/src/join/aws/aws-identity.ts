import type { JoinSettings } from '@steppe/config/internal';
import { readAwsCredentials, type AwsCredentials } from '@steppe/runtime/internal';
import { decodeAsciiText } from '@steppe/values';
import { readFile } from 'node:fs/promises';
import * as v from 'valibot';
import { explain, type CloudRequest, type CloudSession } from '../cloud-session.js';

const INSTANCE_METADATA = 'http://169.254.169.254';
const INSTANCE_METADATA_IPV6 = 'http://[fd00:ec2::254]';
const TASK_METADATA = 'http://169.254.170.2';
const ROLES = 'meta-data/iam/security-credentials/';

/** The region becomes part of a host name. */
const DOCUMENT = v.object({ region: v.pipe(v.string(), v.regex(/^[a-z\d-]+$/)) });
const ROLE = v.pipe(
  v.object({ AccessKeyId: v.string(), SecretAccessKey: v.string(), Token: v.string() }),
  v.transform(
    (role): AwsCredentials => ({
      accessKeyId: role.AccessKeyId,
      secretAccessKey: role.SecretAccessKey,
      sessionToken: role.Token,
    }),
  ),
);

/** The region and credentials of a lookup. It asks a metadata service only for what nothing else provides. */
export class AwsIdentity {
  readonly #settings: JoinSettings;
  readonly #session: CloudSession;
  #tokenHeader: Readonly<Record<string, string>> | undefined;

  constructor(settings: JoinSettings, session: CloudSession) {
    this.#settings = settings;
    this.#session = session;
  }

  async findRegion(): Promise<string> {
    const { region, service } = this.#settings;
    // Fargate has no instance. Elsewhere, the variable may name the region of a bucket with artifacts.
    const { AWS_REGION: ofTask, AWS_EXECUTION_ENV: platform } = this.#session.environment;
    const given = region ?? (service === 'ecs' || platform === 'AWS_ECS_FARGATE' ? ofTask : undefined);
    return given || this.#fetchRegion().catch(explain('the entry has no region, and that of the instance is unknown'));
  }

  async findCredentials(): Promise<AwsCredentials> {
    const { access_key_id: accessKeyId, secret_access_key: secretAccessKey, session_token: token } = this.#settings;
    if (accessKeyId && secretAccessKey) return { accessKeyId, secretAccessKey, sessionToken: token };
    return (
      readAwsCredentials(undefined, this.#session.environment, decodeAsciiText) ??
      this.#fetchRole().catch(explain('found no access key, and no IAM role'))
    );
  }

  async #fetchRegion(): Promise<string> {
    const request = await this.#prepareRequest('dynamic/instance-identity/document');
    return (await this.#session.fetchJson(DOCUMENT, request)).region;
  }

  async #fetchRole(): Promise<AwsCredentials> {
    const session = this.#session;
    const {
      AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: path,
      AWS_CONTAINER_CREDENTIALS_FULL_URI: fullUrl,
      AWS_CONTAINER_AUTHORIZATION_TOKEN: givenToken,
      AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: tokenFile,
    } = session.environment;
    const url = path ? TASK_METADATA + path : fullUrl;
    if (url) {
      // The path is all that it takes to get the credentials.
      session.conceal(new URL(url).pathname.slice(1));
      const token = tokenFile ? decodeAsciiText(await readFile(tokenFile), tokenFile).trim() : givenToken;
      const headers = token ? { authorization: session.conceal(token) } : {};
      return session.fetchJson(ROLE, { url, headers, isLocal: true });
    }
    const role = await session.fetchText(await this.#prepareRequest(ROLES));
    return session.fetchJson(ROLE, await this.#prepareRequest(ROLES + role.trim()));
  }

  async #prepareRequest(path: string): Promise<CloudRequest> {
    const session = this.#session;
    const { AWS_EC2_METADATA_SERVICE_ENDPOINT: endpoint, AWS_EC2_METADATA_DISABLED: disabled } = session.environment;
    if (disabled?.toLowerCase() === 'true') throw new Error('AWS_EC2_METADATA_DISABLED is set');
    const isIpv6 = session.environment['AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE']?.toLowerCase() === 'ipv6';
    const base = new URL('/latest/', endpoint || (isIpv6 ? INSTANCE_METADATA_IPV6 : INSTANCE_METADATA)).href;
    const headers = { 'x-aws-ec2-metadata-token-ttl-seconds': '60' };
    this.#tokenHeader ??= await session
      .fetchText({ url: `${base}api/token`, method: 'PUT', headers, isLocal: true })
      .then((token) => ({ 'x-aws-ec2-metadata-token': session.conceal(token) }))
      // The hop limit keeps tokens from containers, where IMDSv1 may still work.
      .catch(() => ({}));
    return { url: base + path, headers: this.#tokenHeader, isLocal: true };
  }
}
