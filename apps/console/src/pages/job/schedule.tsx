import type { Job, PeriodicConfig } from '@steppe/api';
import { Card } from '../../parts/card.js';
import { Facts } from '../../parts/facts.js';
import { Moment } from '../../parts/moment.js';
import { isParameterized } from './job-kind.js';

interface ScheduleProps {
  readonly title?: string;
  readonly job: Job;
  readonly config: PeriodicConfig;
  /** The next launch, in the job's time zone. */
  readonly next: string | undefined;
}

function nextLaunch({ job, config, next }: ScheduleProps) {
  if (job.Stop) return 'None: the job is stopped';
  if (!config.Enabled) return 'None: periodic launches are disabled';
  if (isParameterized(job)) return 'Each dispatched job has its own';
  if (next === undefined) return undefined;
  return (
    <>
      <Moment at={Date.parse(next)} /> <span class="quiet">{next.slice(0, 19).replace('T', ' ')}</span>
    </>
  );
}

/** When a periodic job launches. */
export function Schedule(props: ScheduleProps) {
  const { Spec, Specs, TimeZone, ProhibitOverlap } = props.config;
  const expressions = [Spec, ...(Specs ?? [])].filter((text) => text !== '');
  return (
    <Card title={props.title ?? 'Schedule'}>
      <div class="job-schedule">
        <Facts
          isInline
          of={[
            ['Next launch', nextLaunch(props)],
            ['Cron', expressions.map((text) => <code key={text}>{text}</code>)],
            ['Time zone', TimeZone || 'UTC'],
            ['Overlap', ProhibitOverlap ? 'prohibited' : 'allowed'],
          ]}
        />
      </div>
    </Card>
  );
}
