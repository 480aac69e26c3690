import type { EngineFault } from '@steppe/state';
import type { Holdings, MemberReport, Peer } from './bootstrap.js';
import type { Cluster } from './member-state-file.js';

/** Tunnels only connect members whose clusters have the same name. */
export const nameOf = (cluster: Cluster | undefined): string =>
  cluster === undefined ? '' : `${cluster.id}/${cluster.epoch}`;

/** Whether a server that claims this region has another state. */
export const isForeign = (report: MemberReport | undefined, own: Cluster | undefined): boolean =>
  own !== undefined && report?.cluster !== undefined && nameOf(report.cluster) !== nameOf(own);

/**
 * Says what to do about a foreign server. Both sides come to the same verdict, and advise deleting data only where the
 * state has no node and no job, and the other state has.
 */
export function describeForeign({ name, report }: Peer, own: Holdings | undefined): EngineFault {
  const theirs = report?.cluster?.holdings;
  const isEmpty = (one: Holdings | undefined, other: Holdings | undefined): boolean =>
    one !== undefined && other !== undefined && one.nodes + one.jobs === 0 && other.nodes + other.jobs > 0;
  const remedy = 'stop it, and either give it another region, or delete its data_dir so that it joins';
  const code = 'FOREIGN_SERVER';
  if (isEmpty(own, theirs)) {
    const message = `this server is a newcomer with an etcd cluster of its own, and the region's state is on ${name}: stop this server, and either give it another region, or delete its data_dir so that it joins`;
    return { code, message, isWritable: false };
  }
  const found = `server ${name} belongs to a different etcd cluster, and is ignored`;
  const message = isEmpty(theirs, own)
    ? `${found}; it is the newcomer, without nodes or jobs in this region: ${remedy}`
    : `${found}; either state may be needed, so delete nothing, and give the servers of one of them another region`;
  return { code, message, isWritable: true };
}
