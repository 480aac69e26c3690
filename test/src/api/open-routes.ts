import type { AnyHttpRoute } from '@steppe/agent';

/** Whether a route has no rule. Those below `/v1/acl/` have tests of their own. */
export const isOpen = ({ acl, path }: AnyHttpRoute): boolean => acl === undefined && !path.startsWith('/v1/acl/');

/** The routes that deliberately require no permission. */
export const OPEN_ROUTES: readonly string[] = [
  '/.well-known/jwks.json',
  '/.well-known/openid-configuration',
  '/debug/pprof/*',
  '/ui/*',
  '/v1/agent/health',
  '/v1/client/allocation/:id/pause',
  '/v1/steppe/admission',
  '/v1/join/ca',
  '/v1/join/enroll',
  '/v1/join/renew',
  '/v1/join/status/:id',
  '/v1/openapi.json',
  '/v1/operator/license',
  '/v1/operator/utilization',
  // Nomad's Enterprise edition only.
  '/v1/quota',
  '/v1/quota-usages',
  '/v1/quota/*',
  '/v1/quotas',
  '/v1/recommendation',
  '/v1/recommendation/*',
  '/v1/recommendations',
  '/v1/recommendations/apply',
  '/v1/regions',
  '/v1/sentinel/policies',
  '/v1/sentinel/policy/*',
  '/v1/status/leader',
  '/v1/status/peers',
];
