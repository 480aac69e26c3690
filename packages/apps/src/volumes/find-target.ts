// Decides where the data of a restore goes: into the volume itself, or into a successor if that is lost.
import type { NodeListStub } from '@steppe/api';
import { appError } from '../errors.js';
import { describeVolume, type KnownVolume } from './host-volumes.js';

export interface Target {
  /** The volume to fill, or `undefined` if one must be created. */
  readonly volume: KnownVolume | undefined;
  /** The lost volume whose registration ends. */
  readonly predecessor: KnownVolume | undefined;
}

export const isReachable = ({ Status, Unheard }: NodeListStub): boolean =>
  Status !== 'down' && Status !== 'disconnected' && Unheard !== true;

/**
 * A volume whose node is still in the region does not count as lost, because it may have newer data than any backup.
 * @param line - the volumes of one name and origin
 * @throws APP_REFUSED
 */
export function findTarget(line: readonly KnownVolume[], nodes: readonly NodeListStub[]): Target {
  const nodeOf = ({ nodeId }: KnownVolume): NodeListStub | undefined => nodes.find(({ ID }) => ID === nodeId);
  const [volume, twin] = line.filter((each) => nodeOf(each) !== undefined);
  const node = volume && nodeOf(volume);
  if (volume !== undefined && twin !== undefined)
    throw appError(
      'APP_REFUSED',
      `Two nodes have ${describeVolume(volume)}. If its move was interrupted, repeat \`steppe machine remove\`. Otherwise delete the spare one.`,
    );
  if (volume !== undefined && node !== undefined && !isReachable(node))
    throw appError(
      'APP_REFUSED',
      `The node ${node.ID.slice(0, 8)} has ${describeVolume(volume)}, and may return with newer data. If that machine is lost for good, run \`steppe machine remove ${node.ID}\`.`,
    );
  return { volume, predecessor: line.find((each) => each !== volume) };
}
