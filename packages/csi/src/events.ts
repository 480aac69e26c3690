import type { UntimedEvent } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import { formatDurationMs } from '@steppe/values/internal';

const event = (type: string, message: string): UntimedEvent => ({
  type,
  message,
  displayMessage: message,
  details: {},
});

/** The task events of CSI. The events about plugin health and about failures have Nomad's texts. */
export const CSI_EVENTS = {
  healthy: (pluginId: string) => event('Plugin became healthy', `plugin: ${pluginId}`),
  unhealthy: (problem: string) => event('Plugin became unhealthy', `Error: ${problem}`),
  healthTimeout: (timeoutMs: number) =>
    event(
      'Restarting',
      `CSI plugin did not become healthy before configured ${formatDurationMs(timeoutMs)} health timeout`,
    ),
  stopDelayed: () => event('Volume', 'Delaying the stop until the volumes of other stopping allocations are unmounted'),
  waiting: (volumeId: string, reason: string) =>
    event('Volume', `Waiting for CSI volume ${JSON.stringify(volumeId)}: ${reason}`),
  otherOptions: (volumeId: string) =>
    event(
      'Volume',
      `CSI volume ${JSON.stringify(volumeId)} is already staged on this node with other mount_options, so the plugin may not apply those of this group`,
    ),
  mounted: () => event('Volume', 'CSI volumes mounted'),
  mountLost: (volumeId: string) =>
    TASK_EVENTS.restartSignaled(`The mount of CSI volume ${JSON.stringify(volumeId)} was lost`),
  setupFailure: (reason: string) =>
    TASK_EVENTS.setupFailure(`failed to setup alloc: pre-run hook "csi_hook" failed: ${reason}`),
} satisfies Record<string, (...args: never[]) => UntimedEvent>;
