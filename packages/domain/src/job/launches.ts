import { flag, integer, list, object, text, textList, textMap, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { always, among, jsonOnly, labelled, named } from '../wire/written-form.js';
import { CHOICES } from './choices.js';

/** Schedule of a periodic job. */
export const PERIODIC_WIRE = wireSchema('PeriodicConfig', {
  enabled: flag('Enabled', true),
  /** A single cron expression; deprecated. */
  spec: named('cron', text('Spec')),
  specs: named('crons', textList('Specs')),
  specType: jsonOnly(text('SpecType', 'cron')),
  /** Whether a launch is skipped while the previous one is running. */
  prohibitOverlap: flag('ProhibitOverlap'),
  timeZone: text('TimeZone', 'UTC'),
});
export type PeriodicLaunches = WireOf<typeof PERIODIC_WIRE>;

/** Parameters that a job requires when it is dispatched. */
export const PARAMETERIZED_WIRE = wireSchema('ParameterizedJobConfig', {
  /** `optional`, `required` or `forbidden`. */
  payload: always(among(CHOICES.payload, text('Payload'))),
  metaRequired: textList('MetaRequired'),
  metaOptional: textList('MetaOptional'),
});
export type DispatchParameters = WireOf<typeof PARAMETERIZED_WIRE>;

const REGION_WIRE = wireSchema('MultiregionRegion', {
  name: text('Name'),
  count: integer('Count', 1),
  datacenters: textList('Datacenters'),
  nodePool: always(text('NodePool')),
  meta: textMap('Meta'),
});

/** Regions in which the job runs. */
export const MULTIREGION_WIRE = wireSchema('Multiregion', {
  strategy: object('Strategy', wireSchema({ maxParallel: integer('MaxParallel'), onFailure: text('OnFailure') })),
  regions: labelled('region', list('Regions', REGION_WIRE)),
});

/** Fields that determine whether a job itself runs. */
interface Launches {
  readonly periodic?: PeriodicLaunches | undefined;
  readonly parameterized?: DispatchParameters | undefined;
  /** Whether the job was dispatched itself. */
  readonly dispatched?: boolean;
}

/** Whether the job is periodic or parameterized, so that only its child jobs run. */
export const isLaunchedOnly = ({ periodic, parameterized, dispatched = false }: Launches): boolean =>
  periodic !== undefined || (parameterized !== undefined && !dispatched);
