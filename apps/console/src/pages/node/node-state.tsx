import type { Allocation, Node } from '@steppe/api';
import { shortened } from '../../data/message-text.js';
import { counted } from '../../data/units.js';
import { Callout } from '../../parts/callout.js';
import { Moment } from '../../parts/moment.js';
import { DrainCallout } from './drain-callout.js';
import { drainMessage, nodeStatus, unhealthyDrivers } from './node-status.js';

const MAX_TEXT = 300;

interface NodeStateProps {
  readonly node: Node;
  /** `undefined` while they are unknown. */
  readonly allocations: readonly Allocation[] | undefined;
}

/** What needs attention on a node, with its cause. Shows nothing for a healthy one. */
export function NodeState({ node, allocations }: NodeStateProps) {
  const { status } = nodeStatus(node);
  const isGone = status === 'down' || status === 'disconnected';
  return (
    <>
      {isGone ? <Gone node={node} allocations={allocations} /> : null}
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
  const affected = allocations.filter(({ ClientStatus }) => ClientStatus === (isDown ? 'lost' : 'unknown')).length;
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
