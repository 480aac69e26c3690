import type { AclRule, AnyHttpRoute, HttpRoute } from '@steppe/http';
import { defineRoute, NODE_WRITE } from '@steppe/http';
import { unimplementedError } from './errors.js';

/** Requests for a feature that Steppe does not have yet. */
interface LaterRequests extends Pick<HttpRoute, 'path' | 'methods' | 'cors'> {
  /** The feature, in the plural. */
  readonly what: string;
  readonly acl: AclRule;
}

const WRITES = ['PUT', 'POST'] as const;

const LATER: readonly LaterRequests[] = [
  {
    path: '/v1/client/metadata',
    methods: WRITES,
    what: 'changes of the metadata of running nodes',
    cors: true,
    acl: NODE_WRITE,
  },
];

/** Refuses requests for missing features with an error that names the feature. */
export const LATER_ROUTES: readonly AnyHttpRoute[] = LATER.map(({ what, ...route }) =>
  defineRoute({
    ...route,
    summary: `Not supported: ${what}.`,
    describes: { isRefused: true },
    handle: () => {
      throw unimplementedError('FEATURE_LATER', what);
    },
  }),
);
