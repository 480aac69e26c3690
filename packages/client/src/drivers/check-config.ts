import { describeIssue, locateIssue } from '@steppe/values/internal';
import { clientError } from '../errors.js';
import type { TaskDriver, TaskStart } from './task-driver.js';

/** A job can have thousands of keys, and the message is stored in an event. */
const MAX_ISSUES = 5;

/** Checks interpolated settings against the schema of their driver. @throws DRIVER_CONFIG_INVALID, without their values */
export async function checkConfig({ name, configSchema }: TaskDriver, config: TaskStart['config']): Promise<void> {
  const { issues = [] } = (await configSchema?.['~standard'].validate(config)) ?? {};
  const [first] = issues;
  if (first === undefined) return;
  const setting = String(locateIssue(first, config).keys[0] ?? '');
  const problems = issues.slice(0, MAX_ISSUES).map((issue) => describeIssue(issue, config));
  throw clientError({ code: 'DRIVER_CONFIG_INVALID', driver: name, setting }, `${name}: ${problems.join('; ')}`);
}
