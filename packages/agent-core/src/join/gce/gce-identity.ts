import { decodeJson } from '@steppe/domain/decoding/internal';
import { decodeText } from '@steppe/values';
import { importPKCS8, SignJWT } from 'jose';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { explain, FORM, type CloudRequest, type CloudSession } from '../cloud-session.js';

/** An address, so that a machine with other name servers reaches it too. */
const METADATA_HOST = '169.254.169.254';
const SCOPE = 'https://www.googleapis.com/auth/compute.readonly';
const ASSERTION_TTL_SECONDS = 600;

const TEXT = v.string();
const TOKEN = v.object({ access_token: TEXT });
const TOKEN_URI = v.optional(v.pipe(TEXT, v.url()), 'https://oauth2.googleapis.com/token');
const CREDENTIALS = v.variant(
  'type',
  [
    v.object({ type: v.literal('service_account'), client_email: TEXT, private_key: TEXT, token_uri: TOKEN_URI }),
    v.object({
      type: v.literal('authorized_user'),
      client_id: TEXT,
      client_secret: TEXT,
      refresh_token: TEXT,
      token_uri: TOKEN_URI,
    }),
  ],
  'its type must be service_account or authorized_user',
);

export const fetchProject = (session: CloudSession): Promise<string> =>
  session
    .fetchText(metadataRequest('project/project-id', session))
    .catch(explain('the entry has no project_name, and that of the instance is unknown'));

/** Gets an access token with the first credentials that exist. */
export async function fetchToken(credentialsFile: string | undefined, session: CloudSession): Promise<string> {
  const { GOOGLE_APPLICATION_CREDENTIALS: named, HOME: home = '/' } = session.environment;
  const ofGcloud = join(home, '.config/gcloud/application_default_credentials.json');
  const file = credentialsFile || named || [ofGcloud].find(existsSync);
  const reply = file
    ? session.fetchJson(TOKEN, await prepareGrant(file, session).catch(explain('cannot use the credentials file')))
    : session
        .fetchJson(TOKEN, metadataRequest('instance/service-accounts/default/token', session))
        .catch(explain('found no credentials file, and no service account'));
  return session.conceal((await reply).access_token);
}

async function prepareGrant(file: string, session: CloudSession): Promise<CloudRequest> {
  const credentials = decodeJson(CREDENTIALS, decodeText(await readFile(file), { name: file }), { subject: file });
  const url = credentials.token_uri;
  const post = (form: Record<string, string>): CloudRequest => ({
    url,
    method: 'POST',
    headers: FORM,
    body: new URLSearchParams(form).toString(),
  });
  if (credentials.type === 'authorized_user') {
    return post({
      grant_type: 'refresh_token',
      client_id: credentials.client_id,
      client_secret: session.conceal(credentials.client_secret),
      refresh_token: session.conceal(credentials.refresh_token),
    });
  }
  const iat = Math.floor(session.clock.now() / 1_000);
  const claims = { iss: credentials.client_email, aud: url, scope: SCOPE, iat, exp: iat + ASSERTION_TTL_SECONDS };
  const key = await importPKCS8(credentials.private_key, 'RS256').catch(explain('private_key is invalid'));
  const jwt = await new SignJWT(claims).setProtectedHeader({ alg: 'RS256', typ: 'JWT' }).sign(key);
  return post({ grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion: session.conceal(jwt) });
}

const metadataRequest = (path: string, { environment }: CloudSession): CloudRequest => ({
  url: `http://${environment['GCE_METADATA_HOST'] || METADATA_HOST}/computeMetadata/v1/${path}`,
  headers: { 'metadata-flavor': 'Google' },
  isLocal: true,
});
