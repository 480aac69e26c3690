import { defineContract, inNamespace } from '@steppe/http';
import {
  flagParameter,
  inRequestedNamespace,
  inSomeNamespace,
  SERVER_OF_REGION,
  withFilters,
} from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import { REGISTER_JOB } from '../jobs/collection-contract.js';
import { COMMON } from '../jobs/common-contract.js';
import { JOB_WRITTEN } from '../jobs/schemas.js';
import { withVolumeChecks } from '../jobs/volume-checks.js';
import { defineResource } from '../resource.js';
import { CAS, casParameter } from '../shared/cas-parameter.js';
import { READ_JOBS, READ_NODES } from '../shared/permissions.js';
import { APP_ERRORS } from './errors.js';
import { RELEASE_BODY, REVERT_BODY, UPDATE_BODY } from './requests.js';
import { APP, INGRESS, REVERTED, ROUTES } from './schemas.js';

const REGISTER = inNamespace('submit-job', 'register-job');
const BRIEF = {
  brief: {
    ...FLAG,
    description:
      'Leaves empty what an app can make large: `Domains`, `InitialValues`, `SucceededSteps` and `Volumes`. `Revertible` is false.',
  },
};
const JOB_WRITE = { ...COMMON, methods: ['PUT', 'POST'], describes: { query: NAMESPACE, reply: JOB_WRITTEN } } as const;

/** The records of the apps that `steppe deploy` creates. Specific to Steppe. */
export const APPS_API = defineResource({
  name: 'apps',
  errors: APP_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/steppe/apps',
      methods: ['GET'],
      summary: 'List apps, each with its newest release.',
      describes: { query: { ...NAMESPACE, ...BRIEF }, blocks: true, isPaged: true, reply: listOf(APP) },
      parameters: (query) => ({ brief: flagParameter(query, 'brief') }),
      acl: inRequestedNamespace(READ_JOBS),
    }),
    read: defineContract({
      ...COMMON,
      path: '/v1/steppe/app/:name',
      methods: ['GET'],
      summary: 'Read an app with its releases.',
      describes: { query: NAMESPACE, blocks: true, reply: APP },
      acl: inNamespace('read-job'),
    }),
    update: defineContract({
      ...COMMON,
      path: '/v1/steppe/app/:name',
      methods: ['PUT', 'POST'],
      summary: 'Record the volumes or the initial values of an app, or forget its succeeded steps.',
      body: UPDATE_BODY,
      describes: { query: { ...NAMESPACE, ...CAS }, reply: APP },
      parameters: (query) => ({ cas: casParameter(query) }),
      acl: REGISTER,
    }),
    delete: defineContract({
      ...COMMON,
      path: '/v1/steppe/app/:name',
      methods: ['DELETE'],
      summary: 'Delete the record of an app that has no service job.',
      describes: { query: NAMESPACE },
      acl: inNamespace('submit-job', 'purge-job'),
    }),
    release: defineContract({
      ...JOB_WRITE,
      path: '/v1/steppe/app/:name/releases',
      summary: 'Register the service job of an app, with the cron jobs that follow once it serves.',
      body: RELEASE_BODY,
      acl: withVolumeChecks(inSomeNamespace(REGISTER_JOB)),
    }),
    revert: defineContract({
      ...JOB_WRITE,
      path: '/v1/steppe/app/:name/revert',
      summary: 'Revert an app as `steppe app revert` does, with the requests and permissions of that command.',
      body: REVERT_BODY,
      describes: { query: NAMESPACE, reply: REVERTED },
      // Its own requests wait for turns, so it must not hold one. An older leader need not know the route either.
      answeredBy: SERVER_OF_REGION,
      acl: REGISTER,
    }),
    stop: defineContract({
      ...JOB_WRITE,
      path: '/v1/steppe/app/:name/stop',
      summary: 'Stop an app with its cron jobs and their launches, and keep it stopped.',
      acl: inNamespace('submit-job', 'purge-job', 'deregister-job'),
    }),
    start: defineContract({
      ...JOB_WRITE,
      path: '/v1/steppe/app/:name/start',
      summary: 'Start an app, and resume its cron jobs.',
      acl: withVolumeChecks(REGISTER),
    }),
    ingress: defineContract({
      ...COMMON,
      path: '/v1/steppe/ingress',
      methods: ['GET'],
      summary: 'Read whether the ingress serves the domains of apps.',
      describes: { query: NAMESPACE, blocks: true, reply: INGRESS },
      acl: inRequestedNamespace(READ_JOBS),
    }),
    routes: defineContract({
      ...COMMON,
      path: '/v1/steppe/ingress/routes',
      methods: ['GET'],
      summary: 'List the apps and services that the ingress routes, with their instances.',
      describes: { query: NAMESPACE, blocks: true, reply: ROUTES },
      acl: withFilters(inRequestedNamespace(READ_JOBS), READ_NODES),
    }),
  }),
});
