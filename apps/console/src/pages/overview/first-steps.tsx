import { Link } from 'wouter-preact';
import { Card } from '../../parts/card.js';
import { IfAllowed } from '../../parts/if-allowed.js';

/** How to start, for a region without jobs. */
export function FirstSteps({ hasNodes }: { readonly hasNodes: boolean }) {
  const run = (
    <IfAllowed needs="NsOpAnyOf * submit-job register-job">
      <Link href="/jobs/run" class={hasNodes ? 'button primary' : 'button'}>
        Run a job
      </Link>
    </IfAllowed>
  );
  return (
    <Card title="Get started" actions={run}>
      <div class="first-steps">
        <div>
          <h3>{hasNodes ? 'Run your first job' : 'Run a job, once there is a node'}</h3>
          <p class="quiet">Write one in the editor, or start from the example:</p>
          <pre>{'steppe job init\nsteppe job run example.nomad.hcl'}</pre>
        </div>
        <div class={hasNodes ? undefined : 'first'}>
          <h3>{hasNodes ? 'Add more nodes' : 'Add a node'}</h3>
          <p class="quiet">The first command prints the second. Run that on the new machine:</p>
          <pre>{'steppe join-token create -role=client\nsteppe join ADDRESS TOKEN'}</pre>
        </div>
      </div>
    </Card>
  );
}
