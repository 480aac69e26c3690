const HEALTH = {
  Provider: 'ceph.example.com',
  ControllersHealthy: 1,
  ControllersExpected: 1,
  NodesHealthy: 2,
  NodesExpected: 3,
};

/** Serves as its own list stub. */
export const csiVolumeOf = (ID: string, changes: object = {}) => ({
  ...HEALTH,
  ID,
  Name: ID,
  Namespace: 'default',
  PluginID: 'ceph',
  ProviderVersion: '3',
  ExternalID: `disk-${ID}`,
  Capacity: 10_485_760,
  Schedulable: true,
  AccessMode: '',
  AttachmentMode: '',
  RequestedCapabilities: [{ AccessMode: 'single-node-writer', AttachmentMode: 'file-system' }],
  ...changes,
});

export const CSI_PLUGIN = {
  ...HEALTH,
  ID: 'ceph',
  Version: '3',
  Controllers: { a: { Healthy: true, ControllerInfo: { SupportsListVolumes: true, SupportsClone: false } } },
  Nodes: {
    b: {
      Healthy: false,
      HealthDescription: 'no monitors',
      NodeInfo: { AccessibleTopology: { Segments: { rack: '1' } } },
    },
  },
};

export const csiFileOf = (id: string, rest = ''): string =>
  `type = "csi"\nid = "${id}"\nplugin_id = "ceph"\nsecrets { key = "sesame" }\n${rest}`;
