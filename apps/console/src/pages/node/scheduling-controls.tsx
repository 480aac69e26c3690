import type { Node } from '@steppe/api';
import { useState } from 'preact/hooks';
import { client } from '../../data/client.js';
import { Action } from '../../parts/action.js';
import { IfAllowed } from '../../parts/if-allowed.js';
import { DrainDialog } from './drain-dialog.js';

/** Buttons for a node's eligibility and drain. */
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
    </>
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
