import { encodeAclToken, Secret } from '@steppe/domain';
import type { AnyHttpRoute, HttpRouteContribution } from '@steppe/http';
import { AUTHORITATIVE, decodeJsonObject, json } from '@steppe/http';
import { objectOf, TEXT } from '@steppe/http/schema';
import type { AclBootstrap } from '@steppe/region';
import type { AclRouteContext } from './acl-route.js';
import { defineAclRoute, writeHeaders } from './acl-route.js';
import { aclError } from './errors.js';
import { ACL_TOKEN } from './schemas.js';

/** Parts of Nomad's ACL system that Steppe does not support; they return a clear error instead of a 404. */
const LATER: readonly (readonly [path: string, what: string])[] = [
  ['/v1/acl/auth-methods', 'auth methods'],
  ['/v1/acl/auth-method', 'auth methods'],
  ['/v1/acl/auth-method/*', 'auth methods'],
  ['/v1/acl/binding-rules', 'binding rules'],
  ['/v1/acl/binding-rule', 'binding rules'],
  ['/v1/acl/binding-rule/*', 'binding rules'],
  ['/v1/acl/oidc/*', 'OIDC logins'],
  ['/v1/acl/login', 'JWT logins'],
  ['/v1/acl/identity/client-introduction-token', 'client introduction tokens'],
];

/** `/v1/acl/bootstrap`, and the paths of unsupported features. */
export class AclBootstrapRoutes implements HttpRouteContribution {
  readonly routes: readonly AnyHttpRoute[];

  constructor(context: AclRouteContext, bootstrap: () => AclBootstrap) {
    this.routes = [
      defineAclRoute(context, {
        path: '/v1/acl/bootstrap',
        methods: ['PUT', 'POST'],
        summary: 'Create the first management token.',
        describes: {
          body: objectOf(
            {},
            { BootstrapSecret: { ...TEXT, description: 'Secret of the token. Default: a random one.' } },
          ),
          bodyIsOptional: true,
          reply: ACL_TOKEN,
        },
        answeredBy: AUTHORITATIVE,
        acl: undefined,
        handle: async (request) => {
          const { index, value } = await bootstrap().run(wantedSecret(await request.body()));
          return json(encodeAclToken(value), writeHeaders(index));
        },
      }),
      ...LATER.map(([path, what]) =>
        defineAclRoute(context, {
          path,
          // The lists can be read: they are empty.
          methods: path.endsWith('s') ? ['PUT', 'POST', 'DELETE'] : ['GET', 'PUT', 'POST', 'DELETE'],
          summary: `Not supported: ${what}.`,
          describes: { isRefused: true },
          acl: undefined,
          handle: () => {
            throw aclError('ACL_LATER', what);
          },
        }),
      ),
    ];
  }
}

/** The secret that the operator chose; `undefined` for a random one. @throws ACL_BODY_INVALID */
function wantedSecret(body: Buffer): Secret | undefined {
  if (body.toString('utf8').trim() === '') return undefined;
  let wanted: unknown;
  try {
    wanted = decodeJsonObject(body).get('bootstrapsecret') ?? '';
  } catch (error) {
    throw aclError('ACL_BODY_INVALID', (error as Error).message);
  }
  if (typeof wanted !== 'string') throw aclError('ACL_BODY_INVALID', 'BootstrapSecret must be a string');
  return wanted === '' ? undefined : new Secret(wanted);
}
