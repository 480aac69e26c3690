import type { Node } from '@steppe/api';
import { Card } from '../../parts/card.js';
import { linkToPlugin } from '../csi/csi-links.js';
import { PluginInstances } from '../csi/plugin-instances.js';
import { CsiVolumeList } from '../csi/volume-list.js';

/** The CSI plugins of a node, and the volumes that it uses. */
export const CsiTab = ({ node }: { readonly node: Node }) => (
  <div class="stack">
    <Card title="CSI plugins">
      <PluginInstances
        controllers={node.CSIControllerPlugins}
        nodes={node.CSINodePlugins}
        firstColumn={{ name: 'Plugin', show: ({ id }) => linkToPlugin(id) }}
        isUnknown={node.Status === 'down' || node.Status === 'disconnected'}
      />
    </Card>
    <Card title="CSI volumes">
      <CsiVolumeList of={{ node_id: node.ID }} />
    </Card>
  </div>
);
