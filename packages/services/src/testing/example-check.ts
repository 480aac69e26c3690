import { JOB_WIRE } from '@steppe/domain';
import type { ServiceCheck } from '@steppe/domain/internal';

/** A check with these settings in API format. */
export function exampleCheck(settings: object): ServiceCheck {
  const job = JOB_WIRE.decode({ TaskGroups: [{ Services: [{ Checks: [settings] }] }] }, 'Job');
  const check = job.taskGroups[0]?.services[0]?.checks[0];
  if (check === undefined) throw new Error('there is no check');
  return check;
}
