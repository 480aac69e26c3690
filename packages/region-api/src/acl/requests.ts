import { decodeAclPolicy, decodeAclRole, decodeAclToken } from '@steppe/domain';
import { jsonBody } from '@steppe/http';
import { decodedBody, decodeJsonObject, RequestBody, SMALL_BODY } from '@steppe/http/internal';
import { objectOf, TEXT } from '@steppe/http/schema';
import { Secret } from '@steppe/values';
import { aclError } from './errors.js';
import { ACL_POLICY_REQUEST, ACL_ROLE_REQUEST, ACL_TOKEN_REQUEST, EXPLAIN_REQUEST } from './schemas.js';

export const POLICY_BODY = decodedBody(ACL_POLICY_REQUEST, (body) => decodeAclPolicy(jsonBody(body)));
export const ROLE_BODY = decodedBody(ACL_ROLE_REQUEST, (body) => decodeAclRole(jsonBody(body)));
export const TOKEN_BODY = decodedBody(ACL_TOKEN_REQUEST, (body) => decodeAclToken(jsonBody(body)));
export const EXCHANGE_BODY = decodedBody(objectOf({ OneTimeSecretID: TEXT }), decodeOneTimeSecret, {
  limits: SMALL_BODY,
});
export const BOOTSTRAP_BODY = decodedBody(
  objectOf({}, { BootstrapSecret: { ...TEXT, description: 'Secret of the token. Default: a random one.' } }),
  decodeBootstrapSecret,
  { isOptional: true, limits: SMALL_BODY },
);

/** The fields are validated later, because some of them decide whether the caller may ask at all. */
export const EXPLAIN_BODY = new RequestBody({
  shape: EXPLAIN_REQUEST,
  read: async (request) => {
    const { acl } = await request.caller();
    return decodeJsonObject(await request.body(acl.isManagement() ? undefined : SMALL_BODY));
  },
});

/** The secret that the operator chose; `undefined` for a random one. @throws ACL_BODY_INVALID */
function decodeBootstrapSecret(body: Buffer): Secret | undefined {
  if (body.toString('utf8').trim() === '') return undefined;
  let secret: unknown;
  try {
    secret = decodeJsonObject(body).get('bootstrapsecret') ?? '';
  } catch (error) {
    throw aclError('ACL_BODY_INVALID', (error as Error).message);
  }
  if (typeof secret !== 'string') throw aclError('ACL_BODY_INVALID', 'BootstrapSecret must be a string');
  return secret === '' ? undefined : new Secret(secret);
}

function decodeOneTimeSecret(body: Buffer): Secret {
  const secret = decodeJsonObject(body).get('onetimesecretid') ?? '';
  if (typeof secret !== 'string') throw aclError('ACL_BODY_INVALID', 'OneTimeSecretID must be a string');
  if (secret === '') throw aclError('ACL_ONE_TIME_SECRET_MISSING');
  return new Secret(secret);
}
