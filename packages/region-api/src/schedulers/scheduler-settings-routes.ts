import { SCHEDULER_CONFIGURATION_WIRE } from '@steppe/domain';
import type { AclRule, HttpRouteContribution } from '@steppe/http';
import { defineRoute, empty, json, jsonBody, LEADER_OF_REGION, MANAGEMENT } from '@steppe/http';
import { accepted, FLAG, INTEGER, named, objectOf, written } from '@steppe/http/schema';
import type { ForcedGc, SchedulerSettings, StateReads } from '@steppe/region';
import { schedulerConfiguration } from '@steppe/region';
import { SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state';
import { CAS, casParameter } from '../shared/cas-parameter.js';
import { readHeaders } from '../shared/read-headers.js';
import { READ_META } from '../shared/read-meta.js';
import { queryMeta, readAround } from '../shared/scheduling-reads.js';

export interface SchedulerSettingsRoutesDeps {
  readonly reads: () => StateReads;
  readonly settings: () => SchedulerSettings;
  readonly gc: () => ForcedGc;
}

const OPERATOR_READ: AclRule = { requires: ['OperatorRead'], tokenErrors: 'plain' };
const OPERATOR_WRITE: AclRule = { requires: ['OperatorWrite'], tokenErrors: 'plain' };
const CONFIGURATION = named(
  'SchedulerConfigurationResponse',
  objectOf({ ...READ_META, SchedulerConfig: written(SCHEDULER_CONFIGURATION_WIRE) }),
);
const CHANGED = named('SchedulerSetConfigurationResponse', objectOf({ Index: INTEGER, Updated: FLAG }));
const SETTINGS = { table: SCHEDULER_CONFIGURATION, key: SCHEDULER_CONFIGURATION_KEY };

/** `/v1/operator/scheduler/configuration`, `/v1/system/gc` and `/v1/system/reconcile/summaries`. */
export class SchedulerSettingsRoutes implements HttpRouteContribution {
  readonly routes;

  constructor({ reads, settings, gc }: SchedulerSettingsRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/operator/scheduler/configuration',
        methods: ['GET'],
        summary: 'Read the scheduler configuration of the region.',
        describes: { blocks: true, reply: CONFIGURATION },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: OPERATOR_READ,
        handle: async (request) => {
          const read = await readAround(reads(), request, SETTINGS);
          const configuration = SCHEDULER_CONFIGURATION_WIRE.encode(schedulerConfiguration(read.value));
          return json({ SchedulerConfig: configuration, ...queryMeta(read) }, readHeaders(read));
        },
      }),
      defineRoute({
        path: '/v1/operator/scheduler/configuration',
        methods: ['PUT', 'POST'],
        summary: 'Replace the scheduler configuration of the region.',
        describes: { query: CAS, body: accepted(SCHEDULER_CONFIGURATION_WIRE), reply: CHANGED },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: OPERATOR_WRITE,
        parameters: (query) => ({ cas: casParameter(query) }),
        handle: async (request) => {
          const configuration = SCHEDULER_CONFIGURATION_WIRE.decode(jsonBody(await request.body()), 'SchedulerConfig');
          const { index, value } = await settings().set(configuration, request.parameters.cas);
          return json({ Updated: value, Index: index }, { 'X-Nomad-Index': `${index}` });
        },
      }),
      defineRoute({
        path: '/v1/system/gc',
        methods: ['PUT'],
        summary: 'Run garbage collection.',
        describes: {},
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: MANAGEMENT,
        handle: () => {
          gc().request();
          return empty();
        },
      }),
      defineRoute({
        path: '/v1/system/reconcile/summaries',
        methods: ['PUT'],
        summary: 'Do nothing, because job summaries are computed on request.',
        describes: {},
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: MANAGEMENT,
        handle: () => empty(),
      }),
    ];
  }
}
