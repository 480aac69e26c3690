/**
 * Record types by table, which Nomad's `operator snapshot inspect` uses to label the rows. Steppe ignores them on
 * reading, because each row names its table.
 */
const OF_TABLES: Readonly<Record<string, number>> = {
  nodes: 0,
  jobs: 1,
  evaluations: 3,
  allocations: 4,
  job_versions: 9,
  acl_policies: 11,
  acl_tokens: 12,
  scheduler_configuration: 13,
  scaling_events: 19,
  acl_roles: 25,
  acl_auth_methods: 26,
  acl_binding_rules: 27,
  node_pools: 28,
  job_submissions: 29,
  signing_keys: 30,
  namespaces: 64,
};

/** Type of the header, and of rows that Nomad does not have: the metadata of the cluster. */
export const METADATA_TYPE = 14;

export const recordTypeOf = (table: string): number => OF_TABLES[table] ?? METADATA_TYPE;
