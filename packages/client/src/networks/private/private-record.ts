import * as v from 'valibot';
import { readRecordFile } from '../../host/record-file.js';

export const PRIVATE_RECORD = 'private-ports.json';

/** Several agents can share a machine. */
export const privateTableOf = (nodeId: string): string => `steppe-private-${nodeId.replaceAll(/\W/g, '').slice(0, 8)}`;

const ENDPOINT = v.object({ address: v.string(), port: v.number() });
const CLAIM = v.object({
  ports: v.array(v.number()),
  /** Where programs of the machine had one of these ports before the allocation. */
  except: v.array(ENDPOINT),
  /** Further ports, which are private while the ingress serves this namespace. */
  routed: v.optional(v.object({ namespace: v.string(), ports: v.array(v.number()) })),
  /** Where the ports are in the network of each task. `of` is the port of the node. */
  inner: v.optional(v.record(v.string(), v.array(v.object({ ...ENDPOINT.entries, of: v.number() })))),
});
const RECORD = v.object({
  /** By allocation. */
  claims: v.record(v.string(), CLAIM),
  /** Missing while no server has sent them. */
  addresses: v.optional(v.array(v.string())),
  /** The namespaces of the ingress. */
  served: v.optional(v.array(v.string()), []),
});

/** The private ports of an allocation. */
export type Claim = v.InferOutput<typeof CLAIM>;
export type PrivateRecord = v.InferOutput<typeof RECORD>;

/** A record that cannot be read is made again from the allocations and the servers. */
export const readPrivateRecord = (file: string): Promise<PrivateRecord> =>
  readRecordFile(file)
    .then((value) => v.parse(RECORD, value))
    .catch(() => ({ claims: {}, served: [] }));
