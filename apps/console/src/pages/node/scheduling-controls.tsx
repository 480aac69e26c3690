import type { Node } from '@steppe/api';
import { Trash2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { useLocation } from 'wouter-preact';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { DrainDialog } from './drain-dialog.js';

/** Buttons for a node's eligibility, drain and removal. */
export function SchedulingControls({ node }: { readonly node: Node }) {
  const { ID: id, Drain, SchedulingEligibility } = node;
  const [isAsking, setAsking] = useState(false);
  const isEligible = SchedulingEligibility === 'eligible';
  const toggle = async (): Promise<string> => {
    const Eligibility = isEligible ? 'ineligible' : 'eligible';
    await client.put('/v1/node/{id}/eligibility', { id }, { Eligibility });
    return `Marked ${Eligibility}.`;
  };
  const title = Drain ? 'Update drain' : 'Drain';
  return (
    <>
      {Drain ? null : (
        <Action needs={`PUT /v1/node/${id}/eligibility`} run={toggle}>
          {isEligible ? 'Mark ineligible' : 'Mark eligible'}
        </Action>
      )}
      <IfAllowed needs={`PUT /v1/node/${id}/drain`}>
        <button onClick={() => setAsking(true)}>{title}</button>
        {isAsking ? <DrainDialog node={node} title={title} onClose={() => setAsking(false)} /> : null}
      </IfAllowed>
      {node.Status === 'down' ? <Purge node={node} /> : null}
    </>
  );
}

function Purge({ node: { ID: id, Name, HostVolumes } }: { readonly node: Node }) {
  const [, go] = useLocation();
  const purge = async (): Promise<string> => {
    await client.put('/v1/node/{id}/purge', { id });
    go('/clients');
    return 'Purged the node.';
  };
  const volumes =
    Object.keys(HostVolumes ?? {}).length > 0 ? ' The data of its host volumes stays on the machine.' : '';
  return (
    <Action
      kind="destructive"
      icon={Trash2}
      needs={`PUT /v1/node/${id}/purge`}
      run={purge}
      consequence={`"${Name}" will be removed from the region.${volumes} To revoke its credentials too, run "steppe node evict ${id}".`}
    >
      Purge
    </Action>
  );
}

/** Buttons that end a node's drain. */
export function CancelDrain({ id }: { readonly id: string }) {
  const cancel = (MarkEligible: boolean) => async (): Promise<string> => {
    await client.put('/v1/node/{id}/drain', { id }, { DrainSpec: null, MarkEligible });
    return 'Drain canceled.';
  };
  return (
    <IfAllowed needs={`PUT /v1/node/${id}/drain`}>
      <div class="actions">
        <Action run={cancel(true)}>Cancel the drain</Action>
        <Action run={cancel(false)}>Cancel and stay ineligible</Action>
      </div>
    </IfAllowed>
  );
}
