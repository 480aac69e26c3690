import type { CSIPluginListStub } from '@steppe/api';
import { Plug } from 'lucide-preact';
import { useLive } from '../../data/use-live.js';
import { DataTable } from '../../parts/data-table.js';
import { Label } from '../../parts/label.js';
import { Shown } from '../../parts/shown.js';
import { Clipped } from '../node/clipped.js';
import { linkToPlugin } from './csi-links.js';
import { healthyControllers, healthyNodes, pluginStatus } from './csi-status.js';

export function PluginList() {
  return (
    <Shown live={useLive('/v1/plugins', { type: 'csi' })}>
      {(plugins) => (
        <DataTable<CSIPluginListStub>
          caption="CSI plugins"
          icon={Plug}
          nothing="There are no CSI plugins."
          hint={
            <p>
              A plugin is a task with a <code>csi_plugin</code> block. It connects nodes to a storage system.
            </p>
          }
          rows={plugins}
          keyOf={({ ID }) => ID}
          columns={[
            { name: 'Plugin', by: ({ ID }) => ID, show: ({ ID }) => linkToPlugin(ID) },
            { name: 'Status', show: (plugin) => <Label {...pluginStatus(plugin)} /> },
            { name: 'Controllers', show: healthyControllers },
            { name: 'Nodes', show: healthyNodes },
            { name: 'Provider', isMinor: true, show: ({ Provider }) => <Clipped>{Provider}</Clipped> },
          ]}
        />
      )}
    </Shown>
  );
}
