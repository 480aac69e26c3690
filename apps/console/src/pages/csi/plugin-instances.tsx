import type { CSIInfo } from '@steppe/api';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { AllocationLink } from '../allocation/allocation-link.js';
import { Clipped } from '../node/clipped.js';
import { pairTexts } from '../volumes/code-lines.js';

/** By the ID of the node on a plugin's page, and by that of the plugin on a node's. */
type Instances = Readonly<Record<string, CSIInfo>> | null | undefined;
type Instance = CSIInfo & { readonly id: string; readonly type: string };

interface PluginInstancesProps {
  readonly controllers: Instances;
  readonly nodes: Instances;
  readonly firstColumn: Column<Instance>;
  /** Whether the node is absent, so that its last report says nothing about the present. */
  readonly isUnknown?: boolean;
}

const rowsOf = (type: string, instances: Instances): readonly Instance[] =>
  Object.entries(instances ?? {}).map(([id, instance]) => ({ ...instance, id, type }));

/** Controller and node plugins, the unhealthy ones first. */
export const PluginInstances = ({ controllers, nodes, firstColumn, isUnknown = false }: PluginInstancesProps) => (
  <DataTable<Instance>
    caption="Plugin instances"
    nothing="No instance has registered."
    rows={[...rowsOf('controller', controllers), ...rowsOf('node', nodes)].toSorted(
      (a, b) => Number(a.Healthy) - Number(b.Healthy),
    )}
    keyOf={({ id, type }) => `${type} ${id}`}
    columns={[
      firstColumn,
      { name: 'Type', by: ({ type }) => type, show: ({ type }) => type },
      {
        name: 'Status',
        isProse: true,
        show: ({ Healthy, HealthDescription }) => (
          <>
            <Label status={isUnknown ? 'unknown' : Healthy ? 'healthy' : 'unhealthy'} />{' '}
            {Healthy ? null : HealthDescription}
          </>
        ),
      },
      { name: 'Allocation', show: ({ AllocID }) => <AllocationLink id={AllocID} /> },
      { name: 'Version', isMinor: true, show: ({ ProviderVersion }) => <Clipped>{ProviderVersion}</Clipped> },
      {
        name: 'Topology',
        isMinor: true,
        show: ({ NodeInfo }) => <Clipped>{pairTexts(NodeInfo?.AccessibleTopology?.Segments).join(', ')}</Clipped>,
      },
      {
        name: 'Volume limit',
        isMinor: true,
        isNumber: true,
        show: ({ NodeInfo }) =>
          NodeInfo && (NodeInfo.MaxVolumes < Number.MAX_SAFE_INTEGER ? NodeInfo.MaxVolumes : 'none'),
      },
    ]}
  />
);
