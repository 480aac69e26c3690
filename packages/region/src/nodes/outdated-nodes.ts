import type { Node } from '@steppe/domain';
import { steppeVersionIn, versionRefusal } from '@steppe/domain/internal';

/**
 * Why a node's agent is too old, or `undefined` if it is not. Such an agent cannot register a new node. If its node is
 * already known, the node stays `initializing`, because refusing its heartbeats would replace its tasks.
 */
export const whyOutdated = ({ attributes }: Pick<Node, 'attributes'>): string | undefined =>
  versionRefusal('This client agent', steppeVersionIn(attributes['nomad.version']));
