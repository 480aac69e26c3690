import { fields, name, nodeId, request, type Fields, type Infer, type Schema } from '@steppe/domain/schema/internal';
import type * as v from 'valibot';

const NODE_PROOF = fields({ nodeId, secretId: name });
/** Identifies and authenticates a node. */
export interface NodeProof extends Infer<typeof NODE_PROOF> {}

/** The schema of a request that has these fields beside a {@link NodeProof}. */
export const nodeRequest = <Entries extends v.ObjectEntries>(
  entries: Entries,
): Schema<Infer<Fields<typeof NODE_PROOF.entries & Entries>>> => request(fields({ ...NODE_PROOF.entries, ...entries }));
