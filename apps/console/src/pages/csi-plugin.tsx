import type { AllocationListStub, CSIPlugin } from '@steppe/api';
import { Link } from 'wouter-preact';
import { usePathname } from 'wouter-preact/use-browser-location';
import { jobLink } from '../data/job-link.js';
import { useLive } from '../data/use-live.js';
import { useNodesOnce } from '../data/use-nodes-once.js';
import { ALLOCATION_COLUMNS } from '../parts/allocation-columns.js';
import { Callout } from '../parts/callout.js';
import { Card } from '../parts/card.js';
import { DataTable } from '../parts/data-table.js';
import { Facts } from '../parts/facts.js';
import { Label } from '../parts/label.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Shown } from '../parts/shown.js';
import { PLUGINS_LINK } from './csi/csi-address.js';
import { linkToNode } from './csi/csi-links.js';
import { healthyControllers, healthyNodes, pluginStatus } from './csi/csi-status.js';
import { featureNames, supports } from './csi/plugin-features.js';
import { PluginInstances } from './csi/plugin-instances.js';
import { Snapshots } from './csi/snapshots.js';
import { CsiVolumeList } from './csi/volume-list.js';
import { lastSegment } from './job/job-key.js';

/** A CSI plugin with its instances, volumes and snapshots. */
export function CsiPlugin() {
  const id = lastSegment(usePathname());
  const live = useLive('/v1/plugin/csi/{id}', { id });
  const { value } = live;
  return (
    <Page
      title={id}
      parents={[['CSI plugins', PLUGINS_LINK]]}
      status={value && <Label {...pluginStatus(value)} />}
      facts={
        value && [
          ['Controllers', healthyControllers(value)],
          ['Nodes', healthyNodes(value)],
        ]
      }
    >
      <Shown live={live}>{(plugin) => <Parts key={id} plugin={plugin} />}</Shown>
    </Page>
  );
}

function Parts({ plugin }: { readonly plugin: CSIPlugin }) {
  const { status, tone, reason } = pluginStatus(plugin);
  const names = new Map(useNodesOnce('').map(({ ID, Name }) => [ID, Name]));
  return (
    <div class="stack">
      {reason === undefined ? null : (
        <Callout tone={tone} title={`This plugin is ${status}`}>
          <p>{reason}</p>
        </Callout>
      )}
      <Card title="Instances">
        <PluginInstances
          controllers={plugin.Controllers}
          nodes={plugin.Nodes}
          firstColumn={{
            name: 'Node',
            by: ({ id }) => names.get(id) ?? id,
            show: ({ id }) => linkToNode({ NodeID: id, NodeName: names.get(id) }),
          }}
        />
      </Card>
      <Card title="Volumes">
        <CsiVolumeList of={{ plugin_id: plugin.ID }} />
      </Card>
      {supports(plugin, 'SupportsListSnapshots') ? <Snapshots pluginId={plugin.ID} /> : null}
      <Card title="Allocations">
        <DataTable<AllocationListStub>
          caption="Allocations"
          nothing={<NothingVisible what="allocations" />}
          rows={plugin.Allocations ?? []}
          keyOf={({ ID }) => ID}
          columns={[...ALLOCATION_COLUMNS, { name: 'Node', show: linkToNode }]}
        />
      </Card>
      <Card title="Details">
        <Facts
          of={[
            ['Provider', plugin.Provider || 'unknown'],
            ['Version', plugin.Version || undefined],
            ['Controller features', featureNames(plugin).join(', ') || undefined],
            ['Controller jobs', jobLinks(plugin.ControllerJobs)],
            ['Node jobs', jobLinks(plugin.NodeJobs)],
          ]}
        />
      </Card>
    </div>
  );
}

function jobLinks(byNamespace: CSIPlugin['NodeJobs']) {
  const links = Object.values(byNamespace ?? {})
    .flatMap((jobs) => Object.values(jobs))
    .map((job) => (
      <Link key={jobLink(job)} class="own-line" href={jobLink(job)}>
        {job.ID}
      </Link>
    ));
  return links.length === 0 ? undefined : links;
}
