import type { Allocation } from '@steppe/api';
import { Link } from 'wouter-preact';
import { Card } from '../../parts/card.js';
import { CopyButton } from '../../parts/copy-button.js';
import { Facts } from '../../parts/facts.js';
import { Moment, msOf } from '../../parts/moment.js';
import { AllocationLink } from './allocation-link.js';

const linkTo = (id: string | undefined) => (id ? <AllocationLink id={id} /> : undefined);

/** The statuses as the API has them, and related objects. */
export function Details({ of: allocation }: { readonly of: Allocation }) {
  const { ID, ClientStatus, EvalID, DeploymentID, DeploymentStatus, ModifyTime = 0 } = allocation;
  const isHealthy = DeploymentStatus?.Healthy ?? undefined;
  const health = isHealthy === undefined ? 'not decided' : isHealthy ? 'healthy' : 'unhealthy';
  return (
    <Card
      title="Details"
      actions={
        <CopyButton text={ID} what="of the allocation">
          Copy ID
        </CopyButton>
      }
    >
      <Facts
        of={[
          ['Client status', ClientStatus],
          ['Desired status', allocation.DesiredStatus],
          ['Reason', allocation.DesiredDescription || undefined],
          ['Deployment health', DeploymentID ? health : undefined],
          [
            'Evaluation',
            <Link key="evaluation" href={`/evaluations/${EvalID}`}>
              {EvalID.slice(0, 8)}
            </Link>,
          ],
          ['Replaces', linkTo(allocation.PreviousAllocation)],
          ['Replaced by', linkTo(allocation.NextAllocation)],
          ['Preempted by', linkTo(allocation.PreemptedByAllocation)],
          ['Modified', <Moment key="modified" at={msOf(ModifyTime)} />],
        ]}
      />
    </Card>
  );
}
