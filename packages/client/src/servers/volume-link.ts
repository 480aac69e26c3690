import type { NodeCredentials, NodeVolumes, VolumeReport, VolumesQuery } from '@steppe/domain';
import type { ServerCallOptions } from './server-link.js';

/**
 * Port: volume calls from a node to servers, provided by the application. As with {@link ServerLink}, every call must
 * settle, and error messages are the server's own.
 */
export interface VolumeLink {
  /** Returns the volumes of the node. Blocks until one may be newer than `minIndex`, or `maxWaitMs` has passed. */
  volumes(server: string, node: NodeCredentials, query: VolumesQuery, options: ServerCallOptions): Promise<NodeVolumes>;
  /** Reports created and deleted volumes. */
  updateVolumes(
    server: string,
    node: NodeCredentials,
    reports: readonly VolumeReport[],
    options: ServerCallOptions,
  ): Promise<void>;
}
