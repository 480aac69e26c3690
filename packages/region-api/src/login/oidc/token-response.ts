import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { ResponseBodyError } from 'openid-client';

interface TrimmedResponse {
  readonly response: Response;
  /** The original, because the signature does not match the copy in the response. */
  readonly idToken: string;
}

/** Keeps only what a login uses, because `openid-client` also refuses non-standard values in the other fields. */
export async function trimTokenResponse(response: Response): Promise<TrimmedResponse> {
  const fields = tryDecodeJson(JSON_OBJECT, await response.clone().text());
  if (fields === undefined) return { response, idToken: '' };
  const { error, access_token, id_token } = fields;
  // The library overlooks an error with the status 200.
  if (typeof error === 'string' && error !== '') throw new ResponseBodyError('refused', { cause: { error }, response });
  const idToken = typeof id_token === 'string' ? id_token : '';
  const trimmed = { access_token, token_type: 'Bearer', id_token: withoutAuthTime(idToken) };
  return { response: Response.json(trimmed), idToken };
}

/** `auth_time` is the only unused claim that the library checks. */
function withoutAuthTime(jwt: string): string {
  const [header, payload = '', ...rest] = jwt.split('.');
  const claims = tryDecodeJson(JSON_OBJECT, Buffer.from(payload, 'base64url').toString());
  if (claims === undefined) return jwt;
  const copy = Buffer.from(JSON.stringify({ ...claims, auth_time: undefined }));
  return [header, copy.toString('base64url'), ...rest].join('.');
}
