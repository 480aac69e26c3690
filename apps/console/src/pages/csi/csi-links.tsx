import { Link } from 'wouter-preact';
import { csiVolumeLink, pluginLink, type CsiVolumeKey } from './csi-address.js';

const clipped = (text: string, href: string) => (
  <Link class="clipped-name" title={text} href={href}>
    {text}
  </Link>
);

export const linkToVolume = (volume: CsiVolumeKey) => clipped(volume.ID, csiVolumeLink(volume));

export const linkToPlugin = (id: string) => clipped(id, pluginLink(id));

export const linkToNode = ({ NodeID, NodeName }: { readonly NodeID: string; readonly NodeName?: string | undefined }) =>
  clipped(NodeName || NodeID.slice(0, 8), `/clients/${NodeID}`);
