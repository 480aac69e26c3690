import type { Reply } from '@steppe/http';
import { json } from '@steppe/http';
import type { NodeChange } from '@steppe/region';

/** The reply to every change of a node. */
export function nodeChanged({ index, value: evaluations }: NodeChange): Reply {
  return json(
    {
      EvalCreateIndex: evaluations.length === 0 ? 0 : index,
      EvalIDs: evaluations.length === 0 ? null : evaluations.map(({ id }) => id),
      Index: index,
      NodeModifyIndex: index,
    },
    { 'X-Nomad-Index': `${index}` },
  );
}
