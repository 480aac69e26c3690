import { errorMessage, goQuote } from '@steppe/values';
import { parseCron } from '../cron/cron-expression.js';
import { cronSpecs } from '../cron/next-launch.js';
import { timeZone } from '../cron/time-zone.js';
import type { DispatchParameters, PeriodicLaunches } from '../launches.js';
import { partProblems } from './problem-text.js';
import { CHOICES } from '../choices.js';

/** Limited because the next time of every expression is computed at each launch. */
const MAX_SPECS = 1_000;
const PAYLOADS: ReadonlySet<string> = new Set(['', ...CHOICES.payload]);

/** Whether jobs of a type run to completion, so that they can be launched repeatedly. */
const isBatch = (type: string): boolean => type === 'batch' || type === 'sysbatch';

/** Problems with the schedule of a periodic job. */
export function periodicProblems(periodic: PeriodicLaunches, type: string): readonly string[] {
  if (!periodic.enabled) return [];
  return [
    ...(isBatch(type) ? [] : ['Periodic can only be used with "batch" or "sysbatch" scheduler']),
    ...partProblems('', scheduleProblems(periodic)),
  ];
}

export function scheduleProblems(periodic: PeriodicLaunches): readonly string[] {
  const { spec, specs, specType, timeZone: zone } = periodic;
  const problems: string[] = [];
  if (spec === '' && specs.length === 0) problems.push('Must specify a spec');
  if (spec !== '' && specs.length > 0) problems.push('Only cron or crons may be used');
  if (timeZone(zone) === undefined) problems.push(`Invalid time zone ${goQuote(zone)}: unknown time zone ${zone}`);
  if (specType !== 'cron') return [...problems, `Unknown periodic specification type ${goQuote(specType)}`];
  if (specs.length > MAX_SPECS) return [...problems, `crons has ${specs.length} entries; the maximum is ${MAX_SPECS}`];
  return [...problems, ...cronSpecs(periodic).flatMap(cronProblems)];
}

function cronProblems(spec: string): readonly string[] {
  try {
    parseCron(spec);
    return [];
  } catch (error) {
    return [`Invalid cron spec ${goQuote(spec)}: ${errorMessage(error)}`];
  }
}

/** Problems with the parameters that a job requires when it is dispatched. */
export function parameterProblems(parameters: DispatchParameters, type: string): readonly string[] {
  const { payload, metaRequired, metaOptional } = parameters;
  const required = new Set(metaRequired);
  const both = metaOptional.filter((key) => required.has(key));
  return [
    ...(isBatch(type) ? [] : ['Parameterized job can only be used with "batch" or "sysbatch" scheduler']),
    ...partProblems('', [
      ...(PAYLOADS.has(payload) ? [] : [`Unknown payload requirement: ${goQuote(payload)}`]),
      ...(both.length === 0
        ? []
        : [`Required and optional meta keys should be disjoint. Following keys exist in both: [${both.join(' ')}]`]),
    ]),
  ];
}
