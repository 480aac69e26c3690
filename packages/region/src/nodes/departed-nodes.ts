import type { Node } from '@steppe/domain';
import { DEPARTURE_MESSAGE } from '@steppe/domain/internal';

/** Whether a node is ineligible only because of its own `steppe leave`, which its return therefore undoes. */
export const returnsEligible = ({ lastDrain }: Node): boolean =>
  lastDrain?.meta['message'] === DEPARTURE_MESSAGE && lastDrain.meta['on_return'] === 'eligible';

/** The metadata of the drain with which a node leaves. */
export const departureMeta = (node: Node): Readonly<Record<string, string>> => ({
  message: DEPARTURE_MESSAGE,
  ...((node.schedulingEligibility === 'eligible' || returnsEligible(node)) && { on_return: 'eligible' }),
});

/** Removes the node's right to undo its leave, which ends with any later change of its eligibility. */
export const withoutReturn = (node: Node): Node =>
  node.lastDrain !== undefined && returnsEligible(node)
    ? { ...node, lastDrain: { ...node.lastDrain, meta: { message: DEPARTURE_MESSAGE } } }
    : node;
