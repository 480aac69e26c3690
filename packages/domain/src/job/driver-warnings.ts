import { errorMessage, goQuote, shorten, similarWord } from '@steppe/values';
import { describeIssue, isUnknownKey, locateIssue, type ConfigIssue, type ConfigSchema } from '@steppe/values/internal';
import type { BlockType } from './definition/value-type.js';
import { DRIVER_CONFIGS } from './driver-settings.js';
import type { Job } from './job.js';
import { hasExpression } from './refusals/config-values.js';
import { startRefusals } from './refusals/start-refusals.js';
import type { Task } from './task.js';
import type { TaskGroup } from './task-group.js';

const BY_DRIVER: ReadonlyMap<string, BlockType> = new Map(Object.entries(DRIVER_CONFIGS));
/** Suggestions take time, and a job can have thousands of keys. */
const MAX_WARNINGS = 20;
const MAX_KEY_LENGTH = 64;

/** Finds the schema that the driver of an extension declares for its settings. */
export type DriverSchemas = (driver: string) => ConfigSchema | undefined;

type DriverUse = Pick<Task, 'driver' | 'config'>;

interface Finding {
  readonly problems: Iterable<string>;
  /** Whether all settings could be checked. */
  readonly isComplete: boolean;
}

const UNCHECKED: Finding = { problems: [], isComplete: false };

/** Warnings for settings that a driver refuses or needs. Not errors: a node may have another driver of that name. */
export function driverSettingWarnings({ taskGroups }: Job, schemas?: DriverSchemas): readonly string[] {
  const warnings: string[] = [];
  for (const group of taskGroups) {
    for (const task of group.tasks) {
      for (const problem of check(task, group, schemas).problems) {
        warnings.push(`task ${goQuote(task.name)} of group ${goQuote(group.name)} will not start: ${problem}`);
        if (warnings.length === MAX_WARNINGS) return warnings;
      }
    }
  }
  return warnings;
}

/** Whether {@link driverSettingWarnings} has checked the settings of every task. */
export const areDriverSettingsChecked = ({ taskGroups }: Job, schemas?: DriverSchemas): boolean =>
  taskGroups.every((group) => group.tasks.every((task) => check(task, group, schemas).isComplete));

function check(task: Task, group: TaskGroup, schemas: DriverSchemas | undefined): Finding {
  const known = BY_DRIVER.get(task.driver);
  // An extension's `java` replaces the built-in one.
  const schema = known === undefined || task.driver === 'java' ? schemas?.(task.driver) : undefined;
  if (schema === undefined)
    return known === undefined ? UNCHECKED : { problems: builtInProblems(task, group, known), isComplete: true };
  try {
    return checkWithSchema(task, schema);
  } catch (error) {
    const reason = shorten(errorMessage(error));
    return { problems: [`the schema of ${nameOf(task)} failed: ${reason}`], isComplete: false };
  }
}

export function checkWithSchema(task: DriverUse, schema: ConfigSchema): Finding {
  const result = schema['~standard'].validate(task.config);
  if ('then' in result) {
    // Jobs are checked in transactions, which cannot wait. The node reports a rejection.
    result.catch(() => undefined);
    return UNCHECKED;
  }
  const { issues = [] } = result;
  // Only the node knows the value of an expression.
  const certain = issues.filter(
    (issue) => isUnknownKey(issue) || !hasExpression(locateIssue(issue, task.config).value),
  );
  const problems = certain.slice(0, MAX_WARNINGS).map((issue) => schemaProblem(task, schema, issue));
  return { problems, isComplete: certain.length === issues.length };
}

function schemaProblem(task: DriverUse, schema: ConfigSchema, issue: ConfigIssue): string {
  const { keys, value } = locateIssue(issue, task.config);
  const [key] = keys;
  if (keys.length === 1 && typeof key === 'string') {
    if (value === undefined) return missingSetting(task, key);
    // A Standard Schema does not list its keys, but one of Valibot does.
    if (isUnknownKey(issue))
      return unknownSetting(task, key, Object.keys((schema as { entries?: object }).entries ?? {}));
  }
  return `${nameOf(task)} refuses its settings: ${shorten(describeIssue(issue, task.config))}`;
}

function* builtInProblems(task: Task, group: TaskGroup, settings: BlockType): Generator<string> {
  const known = Object.keys(settings.fields);
  const required = known.slice(0, task.driver === 'java' ? 2 : 1);
  let isMissing = required.every((key) => (task.config[key] ?? '') === '');
  for (const key of Object.keys(task.config)) {
    if (known.includes(key)) continue;
    if (required.includes(similarWord(key, known) ?? '')) isMissing = false;
    yield unknownSetting(task, key, known);
  }
  if (isMissing) yield missingSetting(task, ...required);
  yield* startRefusals(task, group, settings);
}

const nameOf = ({ driver }: DriverUse): string => `the driver ${goQuote(driver)}`;

const missingSetting = (task: DriverUse, ...keys: readonly string[]): string =>
  `${nameOf(task)} needs ${keys.map((key) => goQuote(key)).join(' or ')} in config`;

function unknownSetting(task: DriverUse, key: string, known: readonly string[]): string {
  const similar = similarWord(key, known);
  const hint = similar === undefined ? '' : `. Did you mean ${goQuote(similar)}?`;
  return `${nameOf(task)} has no setting ${goQuote(key.slice(0, MAX_KEY_LENGTH))}${hint}`;
}
