import { Plus } from 'lucide-preact';
import { Link } from 'wouter-preact';
import { useAllowed } from '../data/use-allowed.js';
import { useLinksInNamespace } from '../data/use-namespace.js';
import { useQuery } from '../data/use-query.js';
import { Page } from '../parts/page.js';
import { Tabs, useTab } from '../parts/tabs.js';
import { useMayCreateCsiVolumes } from './csi/csi-access.js';
import { PluginList } from './csi/plugin-list.js';
import { CsiVolumeList } from './csi/volume-list.js';
import { HostVolumes } from './volumes/host-volumes.js';
import { VolumeFilters } from './volumes/volume-filters.js';

const TABS = [
  { name: 'host', title: 'Host volumes' },
  { name: 'csi', title: 'CSI volumes' },
  { name: 'plugins', title: 'CSI plugins' },
];

/** Host volumes, CSI volumes and their plugins. */
export function Volumes() {
  const tab = useTab(TABS);
  const [{ text = '', namespace = '*' }] = useQuery();
  const mayCreateHost = useAllowed('NsOpAnyOf * host-volume-create host-volume-register');
  const mayCreateCsi = useMayCreateCsiVolumes();
  const inNamespace = useLinksInNamespace();
  const isHost = tab === 'host';
  return (
    <Page
      title="Volumes"
      actions={
        (isHost ? mayCreateHost : mayCreateCsi) && (
          <Link href={inNamespace(`/storage/volumes/${isHost ? 'new' : 'new-csi'}`)} class="button primary">
            <Plus />
            {isHost ? 'New volume' : 'New CSI volume'}
          </Link>
        )
      }
    >
      <Tabs tabs={TABS} />
      {isHost && <HostVolumes />}
      {tab === 'csi' && (
        <>
          <VolumeFilters />
          <CsiVolumeList of={{ namespace }} text={text} />
        </>
      )}
      {tab === 'plugins' && <PluginList />}
    </Page>
  );
}
