export interface CsiVolumeKey {
  readonly ID: string;
  readonly Namespace: string;
}

export const CSI_VOLUMES_LINK = '/storage?tab=csi';
export const PLUGINS_LINK = '/storage?tab=plugins';

/** The addresses are those of Nomad's web interface. */
export const csiVolumeLink = ({ ID, Namespace }: CsiVolumeKey): string =>
  `/storage/volumes/csi/${encodeURIComponent(ID)}@${encodeURIComponent(Namespace)}`;

export const pluginLink = (id: string): string => `/storage/plugins/${encodeURIComponent(id)}`;
