import { History } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { Card } from '../../parts/card.js';
import { Empty } from '../../parts/empty.js';
import { Loading } from '../../parts/loading.js';
import { Moment } from '../../parts/moment.js';
import { useEventLines } from './use-event-lines.js';

/** The latest changes of jobs, deployments and nodes. Servers may have their event stream disabled, which is not an error. */
export function RecentEvents() {
  const { value: lines, problem } = useEventLines();
  return (
    <Card title="Recent events">
      {problem === undefined ? null : <p class="quiet">New events are not shown. {problem}</p>}
      {problem === undefined && lines === undefined ? <Loading /> : null}
      {problem === undefined && lines?.length === 0 ? (
        <Empty icon={History} title="No recent events">
          <p>Changes of jobs, deployments and nodes appear here.</p>
        </Empty>
      ) : null}
      {lines === undefined || lines.length === 0 ? null : (
        <ul class="rows event-rows">
          {lines.map(({ key, tone, subject, href, text, atMs, isUndated }) => (
            <li key={key}>
              <span class={`subject dotted tone-${tone}`}>
                <Link href={href} title={subject}>
                  {subject}
                </Link>
              </span>
              <span class="cause" title={text}>
                {text}
              </span>
              <span class="when">{isUndated === true ? null : <Moment at={atMs} />}</span>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}
