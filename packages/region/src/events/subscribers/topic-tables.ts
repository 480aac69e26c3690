import type { RegionTopic } from '@steppe/extension';
import { EVALUATIONS, JOBS, type StateSnapshot, type Table } from '@steppe/state';
import {
  ACL_POLICIES,
  ACL_ROLES,
  ACL_TOKENS,
  ALLOCATIONS,
  DEPLOYMENTS,
  NODE_POOLS,
  NODES,
  SERVICE_INSTANCES,
  VARIABLES,
} from '@steppe/state/internal';

/** The table whose changes cause the events of each topic. */
export const TOPIC_TABLES: Readonly<Record<RegionTopic, Table>> = {
  Job: JOBS,
  Evaluation: EVALUATIONS,
  Allocation: ALLOCATIONS,
  Deployment: DEPLOYMENTS,
  Node: NODES,
  NodePool: NODE_POOLS,
  Service: SERVICE_INSTANCES,
  Variable: VARIABLES,
  ACLPolicy: ACL_POLICIES,
  ACLRole: ACL_ROLES,
  ACLToken: ACL_TOKENS,
};

/** When the tables of the topics had last changed, as of one index. */
export interface TopicIndexes {
  readonly index: number;
  readonly changedAt: ReadonlyMap<string, number>;
}

export const topicIndexes = (snapshot: StateSnapshot): TopicIndexes => ({
  index: snapshot.index,
  changedAt: new Map(Object.entries(TOPIC_TABLES).map(([topic, table]) => [topic, snapshot.tableIndex(table)])),
});
