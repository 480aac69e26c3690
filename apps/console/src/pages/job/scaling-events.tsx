import type { ScalingEvent } from '@steppe/api';
import { useLive } from '../../data/use-live.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Shown } from '../../parts/shown.js';
import type { JobKey } from './job-key.js';

interface Props {
  readonly of: JobKey;
  /** Name of the group. */
  readonly group: string;
}

const changeOf = ({ PreviousCount, Count }: ScalingEvent): string =>
  Count === null || Count === PreviousCount ? '' : `scaled from ${PreviousCount} to ${Count}`;

/** Who has scaled a group, and when. */
export function ScalingEvents({ of: key, group }: Props) {
  const scale = useLive('/v1/job/{id}/scale', key);
  return (
    <Shown live={scale}>
      {({ TaskGroups }) => {
        const events = TaskGroups[group]?.Events ?? [];
        if (events.length === 0) return <p class="quiet">No scaling events.</p>;
        return (
          <ul class="plain">
            {events.map((event) => (
              <li key={event.Time} class={event.Error ? 'problem' : ''}>
                <Moment at={msOf(event.Time)} /> {changeOf(event)} <span class="quiet">{event.Message}</span>
              </li>
            ))}
          </ul>
        );
      }}
    </Shown>
  );
}
