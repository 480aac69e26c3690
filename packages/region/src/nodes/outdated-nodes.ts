import type { Node } from '@steppe/domain';
import { steppeVersionIn, versionRefusal } from '@steppe/domain/internal';

/**
 * Why a node's agent is too old; `undefined` if it is not. Such an agent cannot add a node. A node that it already has
 * stays `initializing`, because refusing its heartbeats would cost its tasks.
 */
export const whyOutdated = ({ attributes }: Pick<Node, 'attributes'>): string | undefined =>
  versionRefusal('This client agent', steppeVersionIn(attributes['nomad.version']));
