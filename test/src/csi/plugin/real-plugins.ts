import type { PluginSettings } from './plugin.js';

const [ATTACH, STAGE] = ['PUBLISH_UNPUBLISH_VOLUME', 'STAGE_UNSTAGE_VOLUME'];

/** Settings with which the test plugin behaves like real ones, by their sources. All announce a controller in every mode. */
export const REAL_PLUGINS: Readonly<Record<string, PluginSettings>> = {
  'democratic-csi': { without: [ATTACH], appliesFlags: ['stage', 'publish'] },
  'csi-driver-nfs': { without: [ATTACH, STAGE], appliesFlags: ['publish'] },
  // Its attach step does nothing.
  seaweedfs: { without: [ATTACH] },
  juicefs: { without: [ATTACH, STAGE], appliesFlags: ['publish'], leavesTarget: true },
  'ceph-rbd': { without: [ATTACH], appliesFlags: ['stage', 'publish'] },
  'aws-ebs': { zone: 'a', maxVolumes: 25, appliesFlags: ['stage', 'publish'] },
  'aws-efs': { zone: 'a', without: [ATTACH, STAGE], appliesFlags: ['publish'], leavesTarget: true },
  hetzner: { zone: 'fsn1', maxVolumes: 16, without: [STAGE], appliesFlags: ['publish'] },
};
