import type { RecentEvent } from '@steppe/api';
import { History } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { jobLink } from '../../data/job-link.js';
import { useLive } from '../../data/use-live.js';
import { Card } from '../../parts/card.js';
import { Empty } from '../../parts/empty.js';
import type { Tone } from '../../parts/label.js';
import { Loading } from '../../parts/loading.js';
import { Moment } from '../../parts/moment.js';
import { timeOf } from './problem.js';

const MAX_LINES = 8;
const TONES: Readonly<Record<RecentEvent['Level'], Tone>> = {
  info: 'neutral',
  success: 'success',
  warning: 'warning',
  error: 'danger',
};

function linkOf({ Topic, ID, Namespace }: RecentEvent): string {
  if (Topic === 'Job') return jobLink({ ID, Namespace });
  return Topic === 'Node' ? `/clients/${ID}` : '/servers';
}

/** The latest changes of jobs, nodes and servers. */
export function RecentEvents() {
  const { value: events, problem } = useLive('/v1/event/recent', { namespace: '*', limit: MAX_LINES });
  return (
    <Card title="Recent events">
      {problem === undefined ? null : <p class="quiet">New events are not shown. {problem}</p>}
      {problem === undefined && events === undefined ? <Loading /> : null}
      {problem === undefined && events?.length === 0 ? (
        <Empty icon={History} title="No recent events">
          <p>Changes of jobs, nodes and servers appear here.</p>
        </Empty>
      ) : null}
      {events === undefined || events.length === 0 ? null : (
        <ul class="rows event-rows">
          {events.map((event) => (
            <li key={`${event.Namespace} ${event.ID} ${event.Time} ${event.Message}`}>
              <span class={`subject dotted tone-${TONES[event.Level]}`}>
                <Link href={linkOf(event)} title={event.Name}>
                  {event.Name}
                </Link>
              </span>
              <span class="cause" title={event.Message}>
                {event.Message}
              </span>
              <span class="when">
                <Moment at={timeOf(event.Time)} />
              </span>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}
