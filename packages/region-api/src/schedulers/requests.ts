import { SCHEDULER_CONFIGURATION_WIRE, type SchedulerConfiguration } from '@steppe/domain';
import { apiError, jsonBody } from '@steppe/http';
import { decodedBody, decodeJsonObject, fieldsByLowerCaseName } from '@steppe/http/internal';
import { accepted } from '@steppe/http/schema';
import { isSteppeError } from '@steppe/values';
import { schedulerError } from './errors.js';
import { WORKER_CONFIGURATION_REQUEST } from './schemas.js';

export const WORKERS_BODY = decodedBody(WORKER_CONFIGURATION_REQUEST, decodeWorkers);
export const CONFIGURATION_BODY = decodedBody(accepted(SCHEDULER_CONFIGURATION_WIRE), decodeConfiguration);

/**
 * Refuses a request that turns off a safeguard of 0.6.0, so that its caller does not believe that it has succeeded.
 * @throws BODY_INVALID
 */
function decodeConfiguration(body: Buffer): SchedulerConfiguration {
  const json = jsonBody(body);
  const safeguards = fieldsByLowerCaseName(fieldsByLowerCaseName(json)?.get('safeguards'));
  if ([...(safeguards?.values() ?? [])].includes(false))
    throw apiError('BODY_INVALID', 'the safeguards always apply, and cannot be turned off: remove Safeguards');
  return SCHEDULER_CONFIGURATION_WIRE.decode(json, 'SchedulerConfig');
}

/** @throws SCHEDULERS_BODY_INVALID, SCHEDULERS_VALUES_INVALID */
function decodeWorkers(body: Buffer): { numSchedulers: number; enabledSchedulers: readonly string[] } {
  let fields: ReadonlyMap<string, unknown>;
  try {
    fields = decodeJsonObject(body);
  } catch (error) {
    if (isSteppeError(error, 'BODY_EMPTY') || isSteppeError(error, 'BODY_INVALID')) {
      throw schedulerError('SCHEDULERS_BODY_INVALID', error.message);
    }
    throw error;
  }
  const count = fields.get('num_schedulers') ?? 0;
  if (typeof count !== 'number' || !Number.isInteger(count)) {
    throw schedulerError('SCHEDULERS_BODY_INVALID', `num_schedulers must be an integer, got ${JSON.stringify(count)}`);
  }
  const types = fields.get('enabled_schedulers') ?? [];
  if (!Array.isArray(types) || !types.every((type) => typeof type === 'string')) {
    throw schedulerError('SCHEDULERS_BODY_INVALID', 'enabled_schedulers must be a list of strings');
  }
  return { numSchedulers: count, enabledSchedulers: types };
}
