import type { SchedulerConfiguration } from '@steppe/domain';
import { SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY, type StateReader } from '@steppe/state';

type Safeguards = NonNullable<SchedulerConfiguration['safeguards']>;

const storedSafeguards = (reader: StateReader): Safeguards | undefined =>
  reader.get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY)?.safeguards;

export const hasSafeguard = (reader: StateReader, name: keyof Safeguards): boolean =>
  storedSafeguards(reader)?.[name] === true;

/** Nomad's tools do not know safeguards, and must not turn them off by writing the other settings. */
export function withKeptSafeguards(reader: StateReader, given: SchedulerConfiguration): SchedulerConfiguration {
  const safeguards = given.safeguards ?? storedSafeguards(reader);
  return safeguards === undefined ? given : { ...given, safeguards };
}
