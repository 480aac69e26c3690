import type { NodeRegistration } from '@steppe/domain';
import type { CsiNodePlugin } from '@steppe/domain/csi/internal';
import type { CsiVolumeRow } from '@steppe/state/internal';

/** A volume of the plugin `disks`. */
export const csiVolumeOf = (id: string, changes: Partial<CsiVolumeRow> = {}): CsiVolumeRow => ({
  namespace: 'default',
  id,
  name: id,
  pluginId: 'disks',
  externalId: `vol-${id}`,
  requestedCapabilities: [],
  requiredTopologies: [],
  preferredTopologies: [],
  topologies: [],
  capacity: 0,
  requestedCapacityMin: 0,
  requestedCapacityMax: 0,
  isDeleting: false,
  needsNodeExpansion: false,
  hasMountFlags: false,
  parameters: {},
  context: {},
  fsType: '',
  snapshotId: '',
  cloneId: '',
  keyId: '',
  sealed: '',
  createTimeMs: 0,
  modifyTimeMs: 0,
  createIndex: 0,
  modifyIndex: 0,
  ...changes,
});

export const csiPluginOf = (changes: Partial<CsiNodePlugin> = {}): CsiNodePlugin => ({
  allocId: '',
  externalNodeId: 'machine',
  healthy: true,
  healthDescription: 'healthy',
  provider: 'disks.example',
  providerVersion: '1',
  updateTimeMs: 0,
  maxVolumes: 0,
  requiresController: false,
  requiresTopologies: false,
  capabilities: [],
  topology: {},
  ...changes,
});

/** What a node with the node plugin `disks` registers. */
export const withCsiPlugin = (changes: Partial<CsiNodePlugin> = {}): Partial<NodeRegistration> => ({
  attributes: { 'nomad.version': '2.0.6' },
  csiNodePlugins: { disks: csiPluginOf(changes) },
});

/** The part of a group that requests the volume `data`. */
export const usingVolume = (changes: object = {}) => ({
  Volumes: {
    data: {
      Name: 'data',
      Type: 'csi',
      Source: 'data',
      AccessMode: 'single-node-writer',
      AttachmentMode: 'file-system',
      ...changes,
    },
  },
});

/** The part of a group that runs the plugin `disks`. */
export const runningPlugin = (Type = 'node') => ({
  Tasks: [{ Name: 'main', Driver: 'raw_exec', CSIPluginConfig: { ID: 'disks', Type } }],
});
