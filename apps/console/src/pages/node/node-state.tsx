import type { DrainStrategy, Node } from '@steppe/api';
import { shortened } from '../../data/message-text.js';
import { counted } from '../../data/units.js';
import { Callout } from '../../parts/callout.js';
import { Facts } from '../../parts/facts.js';
import { Moment } from '../../parts/moment.js';
import { totalOf, type AllocationCounts } from './allocation-counts.js';
import { drainProgress, type DrainProgress } from './drain-progress.js';
import { drainMessage, nodeStatus, unhealthyDrivers } from './node-status.js';
import { CancelDrain } from './scheduling-controls.js';

const MAX_TEXT = 300;

const MAX_MESSAGE = 300;

interface NodeStateProps {
  readonly node: Node;
  /** `undefined` while they are unknown. */
  readonly allocations: AllocationCounts | undefined;
}

interface DrainCalloutProps {
  readonly id: string;
  readonly drain: DrainStrategy;
  readonly message: string;
  /** `undefined` while they are unknown. */
  readonly allocations: AllocationCounts | undefined;
}

/** What needs attention on a node, with its cause. Shows nothing for a healthy one. */
export function NodeState({ node, allocations }: NodeStateProps) {
  const { status } = nodeStatus(node);
  const isGone = status === 'down' || status === 'disconnected';
  return (
    <>
      {isGone ? <Gone node={node} allocations={allocations} /> : null}
      {status === 'unheard' ? (
        <Callout tone="warning" title="The leader has not heard from the node">
          <p>
            Its allocations are shown as it last reported them. Check that its agent is running and can reach the
            servers.
          </p>
        </Callout>
      ) : null}
      {node.DrainStrategy === null ? null : (
        <DrainCallout id={node.ID} drain={node.DrainStrategy} message={drainMessage(node)} allocations={allocations} />
      )}
      {status === 'ineligible' ? <Ineligible node={node} /> : null}
      {status === 'initializing' ? (
        <Callout tone="info" title="The node is initializing">
          <p>It has registered, and gets allocations once it is ready.</p>
        </Callout>
      ) : null}
      {(isGone ? [] : unhealthyDrivers(node)).map((name) => (
        <Callout key={name} tone="warning" title={`The driver ${shortened(name, MAX_TEXT)} is unhealthy`}>
          <p>{shortened(node.Drivers[name]?.HealthDescription ?? '', MAX_TEXT)}</p>
        </Callout>
      ))}
    </>
  );
}

function Gone({ node, allocations = [] }: NodeStateProps) {
  const isDown = node.Status === 'down';
  const affected = totalOf(allocations.filter(({ ClientStatus }) => ClientStatus === (isDown ? 'lost' : 'unknown')));
  const effect = isDown ? 'lost' : 'unknown until the node reconnects';
  return (
    <Callout tone={isDown ? 'danger' : 'warning'} title={`The node is ${node.Status}`}>
      <p>
        It missed its heartbeats, and was marked {node.Status} <Moment at={node.StatusUpdatedAt * 1_000} />.{' '}
        {affected === 0 ? '' : `${counted(affected, 'allocation')} ${affected === 1 ? 'is' : 'are'} ${effect}. `}
        Check that its agent is running and can reach the servers.
      </p>
    </Callout>
  );
}

function Ineligible({ node }: { readonly node: Node }) {
  const message = shortened(drainMessage(node), MAX_TEXT);
  const { LastDrain } = node;
  return (
    <Callout tone="warning" title="The node is ineligible">
      <p>
        It gets no new allocations until it is marked eligible.{' '}
        {LastDrain === null ? null : (
          <>
            Its last drain{message === '' ? '' : ` (${message})`}{' '}
            {LastDrain.Status === 'complete' ? 'completed' : 'was canceled'}{' '}
            <Moment at={Date.parse(LastDrain.UpdatedAt)} />.
          </>
        )}
      </p>
    </Callout>
  );
}

/** A drain with its progress, its deadline, and what it waits for. */
function DrainCallout({ id, drain, message, allocations }: DrainCalloutProps) {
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
