import type { CSIPluginListStub, CSIVolumeListStub } from '@steppe/api';
import type { Tone } from '../../parts/label.js';

export type PluginCounts = Pick<
  CSIPluginListStub,
  'ControllerRequired' | 'ControllersExpected' | 'ControllersHealthy' | 'NodesExpected' | 'NodesHealthy'
>;

interface CsiStatus {
  readonly status: string;
  readonly tone: Tone;
  /** Absent if nothing is wrong. */
  readonly reason?: string;
}

export function pluginStatus(counts: PluginCounts): CsiStatus {
  const { ControllerRequired, ControllersExpected, ControllersHealthy, NodesExpected, NodesHealthy } = counts;
  const unavailable = { status: 'unavailable', tone: 'danger' } as const;
  if (NodesHealthy === 0) return { ...unavailable, reason: 'No node runs a healthy node plugin.' };
  if (ControllerRequired && ControllersHealthy === 0) {
    return { ...unavailable, reason: 'The plugin has no healthy controller.' };
  }
  return NodesHealthy < NodesExpected || ControllersHealthy < ControllersExpected
    ? { status: 'degraded', tone: 'warning', reason: 'Some instances are missing or unhealthy.' }
    : { status: 'healthy', tone: 'success' };
}

export function volumeStatus(volume: PluginCounts & Pick<CSIVolumeListStub, 'Attachments' | 'Deleting'>): CsiStatus {
  if (volume.Deleting) {
    const reason = 'Jobs cannot use it, and its data may be gone. If the deletion was interrupted, delete it again.';
    return { status: 'deleting', tone: 'warning', reason };
  }
  const plugin = pluginStatus(volume);
  if (plugin.tone === 'danger') return plugin;
  const attachments = volume.Attachments ?? [];
  const stuck = attachments.find(({ Problem }) => Problem !== '');
  if (stuck !== undefined) return { status: stuck.Status, tone: 'warning', reason: stuck.Problem };
  const moving = attachments.find(({ Status }) => Status !== 'attached');
  if (moving !== undefined) return { status: moving.Status, tone: 'info' };
  return { status: attachments.length > 0 ? 'attached' : 'ready', tone: 'success' };
}

export const healthyControllers = ({
  ControllerRequired,
  ControllersHealthy,
  ControllersExpected,
}: PluginCounts): string =>
  ControllerRequired || ControllersExpected > 0 ? `${ControllersHealthy} of ${ControllersExpected} healthy` : 'none';

export const healthyNodes = ({ NodesHealthy, NodesExpected }: PluginCounts): string =>
  `${NodesHealthy} of ${NodesExpected} healthy`;
