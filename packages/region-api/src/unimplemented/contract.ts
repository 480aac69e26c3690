import { defineRoute, empty, LEADER_OF_REGION, type AnyHttpRoute } from '@steppe/http';
import { defineResource } from '../resource.js';
import { UNIMPLEMENTED_ERRORS, unimplementedError } from './errors.js';

type MissingError = 'ENTERPRISE_ONLY' | 'PAUSE_ENTERPRISE_ONLY' | 'PLUGIN_UNKNOWN';

/** Features of Nomad's Enterprise edition. */
const ENTERPRISE = [
  '/v1/operator/utilization',
  '/v1/quota',
  '/v1/quota/*',
  '/v1/quotas',
  '/v1/quota-usages',
  '/v1/recommendation',
  '/v1/recommendation/*',
  '/v1/recommendations',
  '/v1/recommendations/apply',
  '/v1/sentinel/policies',
  '/v1/sentinel/policy/*',
];

const READ = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;

const refuse = (code: MissingError) => (): never => {
  throw unimplementedError(code);
};

const ENTERPRISE_ROUTES: Readonly<Record<`/${string}`, AnyHttpRoute>> = Object.fromEntries(
  ENTERPRISE.map((path) => [
    path,
    defineRoute({
      path,
      methods: 'any',
      summary: 'Only in Nomad Enterprise.',
      describes: { isRefused: true },
      acl: undefined,
      handle: refuse('ENTERPRISE_ONLY'),
    }),
  ]),
);

/** Features of Nomad that Steppe lacks. */
export const UNIMPLEMENTED_API = defineResource({
  name: 'unimplemented',
  errors: UNIMPLEMENTED_ERRORS,
  routes: () => ({
    readPlugin: defineRoute({
      ...READ,
      path: '/v1/plugin/:id+',
      summary: 'Refuse plugins of other types than csi.',
      describes: { isRefused: true },
      acl: { requires: ['PluginRead'], tokenErrors: 'plain' },
      handle: refuse('PLUGIN_UNKNOWN'),
    }),
    license: defineRoute({
      path: '/v1/operator/license',
      methods: ['GET'],
      summary: 'Answer that there is no license.',
      describes: { status: 204 },
      acl: undefined,
      handle: () => empty(204),
    }),
    pauseAllocation: defineRoute({
      path: '/v1/client/allocation/:id/pause',
      methods: 'any',
      summary: 'Only in Nomad Enterprise.',
      describes: { isRefused: true },
      cors: true,
      acl: undefined,
      handle: refuse('PAUSE_ENTERPRISE_ONLY'),
    }),
    ...ENTERPRISE_ROUTES,
  }),
});
