import { fields, record, type Infer } from '@steppe/domain/schema/internal';
import * as v from 'valibot';

/** A region's keys in etcd, all below one prefix. */
export interface EtcdKeys {
  /** Version of the storage format. */
  readonly format: string;
  /** Prefix of the log: its head and its rows. */
  readonly state: string;
  /** The newest commit, as {@link EtcdHead}. */
  readonly head: string;
  /** Prefix of all generations of rows. */
  readonly generations: string;
  /** Prefix of one generation's rows, followed by `<table>/<key>`. */
  rows(generation: number): string;
  /** Prefix of the chunks of large rows, followed by `<blob id>/<number>`. */
  readonly blobs: string;
  /** Prefix of the compaction holds: each lagging server stores the oldest revision that it still needs. */
  readonly holds: string;
  /** Written only to advance etcd's revision. */
  readonly nudge: string;
  /** Prefix of the leader and the servers, whose keys are kept alive by leases. */
  readonly cluster: string;
  readonly leader: string;
  /** The target of a leadership transfer; exists for a few seconds at most. */
  readonly successor: string;
  server(id: string): string;
}

/** @param prefix - such as `/steppe/global`; every region needs its own */
export function etcdKeys(prefix: string): EtcdKeys {
  const base = prefix.replace(/(?<!\/)\/+$/, '');
  return {
    format: `${base}/format`,
    state: `${base}/state/`,
    head: `${base}/state/head`,
    generations: `${base}/state/row/`,
    rows: (generation) => `${base}/state/row/${generation}/`,
    blobs: `${base}/state/blob/`,
    holds: `${base}/hold/`,
    nudge: `${base}/nudge`,
    cluster: `${base}/cluster/`,
    leader: `${base}/cluster/leader`,
    successor: `${base}/cluster/successor`,
    server: (id) => `${base}/cluster/server/${id}`,
  };
}

/** The end of the range of all keys that begin with `prefix`, which ends in `/`. */
export const rangeEnd = (prefix: string): string => `${prefix.slice(0, -1)}0`;

export const ETCD_HEAD = fields({
  /** Unique id of the write. */
  id: v.string(),
  /** Generation of the rows in use. Every replacement of the state picks a new one at random, and none is reused. */
  generation: v.number(),
  /** Difference between index and etcd's revision: 0 until a state with higher indexes is restored. */
  offset: v.number(),
  /** Index of each table's newest change; 0 stands for this commit. */
  tables: record(v.number()),
});
/** Written with every commit: links it to the previous one, and distinguishes a retry from another server's write. */
export interface EtcdHead extends Infer<typeof ETCD_HEAD> {}

export const SERVER_RECORD = fields({
  id: v.string(),
  rpcAddress: v.string(),
});
/** The value of the leader key and of the server keys. */
export interface ServerRecord extends Infer<typeof SERVER_RECORD> {}
