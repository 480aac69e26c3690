import * as v from 'valibot';
import { readRecordFile } from '../../host/record-file.js';

export const PRIVATE_RECORD = 'private-ports.json';

/** The name of the table includes the node's ID, because several agents can share a machine. */
export const privateTableOf = (nodeId: string): string => `steppe-private-${nodeId.replaceAll(/\W/g, '').slice(0, 8)}`;

const ENDPOINT = v.object({ address: v.string(), port: v.number() });
const CLAIM = v.object({
  ports: v.array(v.number()),
  /** The addresses on which other programs used one of these ports before the allocation. They stay open. */
  except: v.array(ENDPOINT),
  /** Further ports, which are private while the ingress serves this namespace. */
  routed: v.optional(v.object({ namespace: v.string(), ports: v.array(v.number()) })),
  /** The endpoints of the ports in the network of each task. `of` is the corresponding port of the node. */
  inner: v.optional(v.record(v.string(), v.array(v.object({ ...ENDPOINT.entries, of: v.number() })))),
});
const RECORD = v.object({
  /** The claims by allocation ID. */
  claims: v.record(v.string(), CLAIM),
  /** The admitted addresses. They are missing until a server has sent them. */
  addresses: v.optional(v.array(v.string())),
  /** The namespaces that the ingress serves. */
  served: v.optional(v.array(v.string()), []),
});

/** The private ports of an allocation. */
export type Claim = v.InferOutput<typeof CLAIM>;
export type PrivateRecord = v.InferOutput<typeof RECORD>;

/** An unreadable record counts as empty, because the allocations and the servers can supply everything again. */
export const readPrivateRecord = (file: string): Promise<PrivateRecord> =>
  readRecordFile(file)
    .then((value) => v.parse(RECORD, value))
    .catch(() => ({ claims: {}, served: [] }));
