import type { Allocation, DrainStrategy } from '@steppe/api';
import { shortened } from '../../data/message-text.js';
import { counted } from '../../data/units.js';
import { Callout } from '../../parts/callout.js';
import { Facts } from '../../parts/facts.js';
import { Moment } from '../../parts/moment.js';
import type { DrainProgress } from './drain-progress.js';
import { drainProgress } from './drain-progress.js';
import { CancelDrain } from './scheduling-controls.js';

const MAX_MESSAGE = 300;

interface DrainCalloutProps {
  readonly id: string;
  readonly drain: DrainStrategy;
  readonly message: string;
  /** `undefined` while they are unknown. */
  readonly allocations: readonly Allocation[] | undefined;
}

/** A drain with its progress, its deadline, and what it waits for. */
export function DrainCallout({ id, drain, message, allocations }: DrainCalloutProps) {
  // Without a deadline, this is Go's zero time.
  const deadline = Date.parse(drain.ForceDeadline);
  const title = `The node is draining${message === '' ? '' : `: ${shortened(message, MAX_MESSAGE)}`}`;
  return (
    <Callout tone="warning" title={title}>
      {allocations === undefined ? null : (
        <Progress of={drainProgress(drain, allocations)} hasDeadline={deadline > 0} />
      )}
      <Facts
        isInline
        of={[
          ['Started', <Moment at={Date.parse(drain.StartedAt)} />],
          ['Deadline', drain.Deadline < 0 ? 'immediately' : deadline > 0 ? <Moment at={deadline} /> : 'none'],
          ['System jobs', drain.IgnoreSystemJobs ? 'keep running' : 'stop last'],
        ]}
      />
      <CancelDrain id={id} />
    </Callout>
  );
}

function Progress({ of, hasDeadline }: { readonly of: DrainProgress; readonly hasDeadline: boolean }) {
  const { service, batch, system } = of.remaining;
  const total = of.stopped + service + batch + system;
  if (total === of.stopped) {
    return <p>The drain is finishing, or waits for ephemeral disks or for allocations that you cannot read.</p>;
  }
  const awaited = [
    service > 0 && `${counted(service, 'service allocation')} to migrate`,
    batch > 0 && `${counted(batch, 'batch allocation')} to finish${hasDeadline ? ' or reach the deadline' : ''}`,
    service + batch === 0 && `${counted(system, 'system allocation')} to stop`,
  ].filter((text) => text !== false);
  return (
    <p class="drain-progress">
      <progress aria-label="Drain progress" value={of.stopped} max={total} />
      <span>
        {of.stopped} of {counted(total, 'allocation')} stopped. Waiting for {awaited.join(', and ')}.
      </span>
    </p>
  );
}
