import type { CsiObstacle } from './claim-ledger.js';

/** An obstacle as the metrics name it. @param where - such as `client <ID>`; called only if the reason needs it */
export function obstacleReason(obstacle: CsiObstacle, where: () => string): string {
  const { volumeId } = obstacle.claim;
  switch (obstacle.kind) {
    case 'no volume':
      return `missing CSI Volume ${volumeId}`;
    case 'deleting':
      return `CSI volume ${volumeId} is being deleted`;
    case 'no plugin':
      return `CSI plugin ${obstacle.volume.pluginId} is missing from ${where()}`;
    case 'unhealthy':
      return `CSI plugin ${obstacle.volume.pluginId} is unhealthy on ${where()}`;
    case 'limit':
      return `CSI plugin ${obstacle.volume.pluginId} has the maximum number of volumes on ${where()}`;
    case 'topology':
      return 'did not meet topology requirement';
    case 'writer':
      return `CSI volume ${volumeId} has exhausted its available writer claims`;
    case 'mode':
      return `CSI volume ${volumeId} is in use in another mode`;
    case 'other node':
      return `CSI volume ${volumeId} is in use on another node`;
  }
}

export const isObstacleReason = (reason: string): boolean =>
  /^(missing CSI Volume|CSI volume|CSI plugin|did not meet topology) /.test(reason);
