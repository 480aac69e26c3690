const ADDRESS_MODES = ['host', 'driver', 'alloc', 'alloc_ipv6'];
const AFFINITY_OPERANDS =
  '= == is != not < <= > >= regexp version semver set_contains set_contains_all set_contains_any'.split(' ');

/** The values of a job's enumerated fields, for the schema and the checks. */
export const CHOICES = {
  jobType: ['service', 'batch', 'system', 'sysbatch'],
  affinityOperand: AFFINITY_OPERANDS,
  constraintOperand: [...AFFINITY_OPERANDS, 'distinct_hosts', 'distinct_property', 'is_set', 'is_not_set'],
  payload: ['optional', 'required', 'forbidden'],
  restartMode: ['fail', 'delay'],
  delayFunction: ['constant', 'exponential', 'fibonacci'],
  updateHealth: ['checks', 'task_states', 'manual'],
  migrateHealth: ['checks', 'task_states'],
  reconcile: ['best_score', 'keep_original', 'keep_replacement', 'longest_running'],
  hook: ['prestart', 'poststart', 'poststop'],
  numaAffinity: ['none', 'prefer', 'require'],
  artifactMode: ['any', 'file', 'dir'],
  templateChange: ['noop', 'signal', 'script', 'restart'],
  tokenChange: ['noop', 'signal', 'restart'],
  provider: ['consul', 'nomad'],
  serviceAddress: ['auto', ...ADDRESS_MODES],
  checkAddress: ADDRESS_MODES,
  checkType: ['grpc', 'tcp', 'http', 'script'],
  checkStatus: ['passing', 'warning', 'critical'],
  onUpdate: ['require_healthy', 'ignore_warnings', 'ignore'],
  volumeType: ['host', 'csi'],
  propagation: ['private', 'host-to-task', 'bidirectional'],
  csiPluginType: ['node', 'controller', 'monolith'],
};
