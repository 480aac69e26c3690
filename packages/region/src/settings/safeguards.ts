import type { SchedulerConfiguration } from '@steppe/domain';
import type { StateReader } from '@steppe/state';
import { SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY } from '@steppe/state/internal';

type Safeguards = NonNullable<SchedulerConfiguration['safeguards']>;

const storedSafeguards = (reader: StateReader): Safeguards | undefined =>
  reader.get(SCHEDULER_CONFIGURATION, SCHEDULER_CONFIGURATION_KEY)?.safeguards;

export const hasSafeguard = (reader: StateReader, name: keyof Safeguards): boolean =>
  storedSafeguards(reader)?.[name] === true;

/**
 * Nomad's tools do not know safeguards, and must not turn them off by writing the other settings.
 * @param omitted - safeguards that keep their value although others are given
 */
export function withKeptSafeguards(
  reader: StateReader,
  given: SchedulerConfiguration,
  omitted: readonly string[] = [],
): SchedulerConfiguration {
  const stored = storedSafeguards(reader);
  const kept = Object.fromEntries(Object.entries(stored ?? {}).filter(([name]) => omitted.includes(name)));
  const safeguards = given.safeguards === undefined ? stored : { ...given.safeguards, ...kept };
  return safeguards === undefined ? given : { ...given, safeguards };
}
