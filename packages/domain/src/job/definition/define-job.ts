import { SteppeError } from '@steppe/values';
import { checkOptions, type ConfigSchema } from '@steppe/values/internal';
import type { JobDocument } from '../document/job-document.js';
import { DefinitionReader } from './definition-reader.js';
import type { DriverFields, JobDefinition } from './generated/job-definition.js';
import { jobType } from './job-type.js';

const MAX_SHOWN = 20;
/** Marks results. It is global, because a job file may get its job from a library with another copy of this package. */
const DEFINED = Symbol.for('steppe.definedJob');

/** Drivers of extensions by name: a Standard Schema of the settings, or `true` to accept any. */
type ExtensionDrivers = Readonly<Record<string, ConfigSchema | true>>;

type SettingsOf<Schema> = Schema extends {
  readonly '~standard': { readonly types?: { readonly input: infer Input } | undefined };
}
  ? Input
  : Readonly<Record<string, unknown>>;

type OtherDrivers<Drivers> = [Drivers] extends [never]
  ? never
  : DriverFields<{ [Name in keyof Drivers]: SettingsOf<Drivers[Name]> }>;

/** A job in the JSON of the API, with durations in nanoseconds. */
export type DefinedJob = JobDocument & { readonly ID: string };

/**
 * Checks the fields, types and driver settings of a job, and converts it to the JSON of the API. `checkJob` and servers
 * apply the remaining rules. A result of this function is returned unchanged.
 * @throws FIELD_INVALID with the path of each mistake
 */
export function defineJob<Drivers extends ExtensionDrivers = never>(
  definition: NoInfer<JobDefinition<OtherDrivers<Drivers>>>,
  options: { readonly drivers?: Drivers } = {},
): DefinedJob {
  checkOptions('defineJob', options, { drivers: 'object' });
  const drivers: ExtensionDrivers = options.drivers ?? {};
  for (const [name, schema] of Object.entries(drivers)) {
    if (schema !== true && !('~standard' in Object(schema))) {
      throw new TypeError(`defineJob: drivers.${name} must be a Standard Schema or true`);
    }
  }
  if (isDefined(definition)) return definition;
  const reader = new DefinitionReader(drivers);
  const job = reader.readBlock(jobType(), definition, { path: 'Job', parents: [] });
  const { problems } = reader;
  if (problems[0] === undefined) {
    return Object.defineProperty({ ID: definition.ID, Name: definition.ID, ...job }, DEFINED, { value: true });
  }
  const lines = problems.slice(0, MAX_SHOWN).map(({ message }) => message);
  if (problems.length > MAX_SHOWN) lines.push(`and ${problems.length - MAX_SHOWN} more`);
  const error = new SteppeError({ code: 'FIELD_INVALID', path: problems[0].path }, lines.join('\n'));
  // The first frame is then the one with the mistake.
  Error.captureStackTrace(error, defineJob);
  throw error;
}

const isDefined = (value: unknown): value is DefinedJob => DEFINED in Object(value);
