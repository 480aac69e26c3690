const KIB = 1_024;
const MIB = KIB * KIB;
const UUID = 36;
const NAME = 128;
/** 1,024 characters of three bytes each. */
const TEXT = 3 * KIB;
/** A namespace, the ID of a job, and what a launch and a version add to it. */
const JOB = NAME + TEXT + 64;
/** A row that only the limit on request bodies bounds, with room for its defaults. */
const BODY = MIB + 64 * KIB;

/** The largest write to each table that the documented limits allow, in bytes. */
export const LARGEST_WRITES: Readonly<Record<string, readonly [key: number, value: number, rows?: number]>> = {
  nodes: [UUID, 512 * KIB + BODY],
  node_secrets: [UUID, 2 * KIB],
  former_nodes: [UUID, 512 * KIB],
  'steppe.node_evictions': [UUID, 272 * KIB],
  node_pools: [NAME, BODY],
  namespaces: [NAME, BODY],
  jobs: [JOB, BODY],
  job_versions: [JOB, 4 * MIB + BODY],
  // JSON needs up to six bytes for a character.
  job_submissions: [JOB, 6 * MIB],
  scaling_events: [JOB + TEXT, 20 * 17 * KIB],
  scaling_policies: [UUID, 4 * KIB, 1_000],
  periodic_launches: [JOB, 2 * JOB],
  job_children: [JOB, 2 * JOB],
  evaluations: [UUID, 2 * 1_000 * TEXT],
  allocations: [UUID, 512 * KIB + 256 * TEXT],
  deployments: [UUID, 1_000 * (TEXT + KIB)],
  restart_slots: [UUID, JOB + TEXT],
  host_volumes: [UUID, BODY],
  volume_claims: [UUID, JOB + 2 * TEXT, 128],
  service_instances: [512, 8 * KIB, 500],
  services: [NAME + 513, KIB, 500],
  scheduler_configuration: [9, KIB],
  autopilot_configuration: [9, KIB],
  signing_keys: [UUID, 8 * KIB],
  variables: [2 * NAME + 1, 8 * 64 * KIB],
  acl_policies: [NAME, 2 * MIB],
  acl_tokens: [UUID, BODY],
  acl_roles: [UUID, BODY],
  one_time_tokens: [UUID, KIB],
  acl_bootstrap: [9, KIB],
  region_identity: [6, 48 * KIB],
  'steppe.alloc_tombstones': [UUID, 4 * KIB],
  join_tokens: [UUID, 33 * KIB],
  acl_auth_methods: [NAME, 512 * KIB],
  acl_binding_rules: [UUID, BODY],
  import_records: [JOB, MIB],
  'steppe.uploads': [NAME + 72, KIB, 16],
  'steppe.apps': [JOB, 6 * MIB],
  'steppe.app_contents': [JOB, 4 * MIB + 256 * KIB],
  'steppe.domain_owners': [253, 4 * KIB],
  'steppe.crashes': [JOB, 96 * KIB],
  'steppe.machines': [UUID, 16 * KIB],
  'steppe.csi_attachers': [TEXT, 2 * TEXT],
  'steppe.csi_volumes': [2 * NAME + 1, MIB],
  'steppe.csi_attachments': [UUID + 2 * NAME + 2, MIB],
};
