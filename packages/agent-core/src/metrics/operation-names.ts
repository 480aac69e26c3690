/** Names under which Nomad measures an operation. */
export interface OperationNames {
  /** Counter `nomad.rpc.<rate>`; ends with `read`, `list` or `write`. */
  readonly rate: string;
  /** Sample `nomad.<timer>`, milliseconds. */
  readonly timer?: string;
}

/** Operations by route, or by RPC method name. */
export const OPERATION_NAMES: Readonly<Record<string, OperationNames>> = {
  'GET /v1/jobs': { rate: 'job.list', timer: 'job.list' },
  'PUT /v1/jobs': { rate: 'job.write', timer: 'job.register' },
  'GET /v1/job/:id+': { rate: 'job.read', timer: 'job.get_job' },
  'PUT /v1/job/:id+': { rate: 'job.write', timer: 'job.register' },
  'DELETE /v1/job/:id+': { rate: 'job.write', timer: 'job.deregister' },
  'GET /v1/job/:id+/versions': { rate: 'job.read', timer: 'job.get_job_versions' },
  'GET /v1/job/:id+/deployment': { rate: 'job.read', timer: 'job.latest_deployment' },
  'GET /v1/job/:id+/deployments': { rate: 'job.list', timer: 'job.deployments' },
  'GET /v1/job/:id+/summary': { rate: 'job.read', timer: 'job_summary.get_job_summary' },
  'GET /v1/job/:id+/allocations': { rate: 'job.list', timer: 'job.allocations' },
  'GET /v1/job/:id+/evaluations': { rate: 'job.list', timer: 'job.evaluations' },
  'PUT /v1/job/:id+/stable': { rate: 'job.write', timer: 'job.stable' },
  'PUT /v1/job/:id+/versions/:tag/tag': { rate: 'job.write', timer: 'job.tag_version' },
  'DELETE /v1/job/:id+/versions/:tag/tag': { rate: 'job.write', timer: 'job.tag_version' },
  'PUT /v1/job/:id+/plan': { rate: 'job.write', timer: 'job.plan' },
  'PUT /v1/job/:id+/evaluate': { rate: 'job.write', timer: 'job.evaluate' },
  'PUT /v1/job/:id+/revert': { rate: 'job.write', timer: 'job.revert' },
  'PUT /v1/job/:id+/scale': { rate: 'job.write', timer: 'job.scale' },
  'GET /v1/allocations': { rate: 'alloc.list', timer: 'alloc.list' },
  'GET /v1/allocation/:id': { rate: 'alloc.read', timer: 'alloc.get_alloc' },
  'PUT /v1/allocation/:id/stop': { rate: 'alloc.write', timer: 'alloc.stop' },
  'GET /v1/deployments': { rate: 'deployment.list', timer: 'deployment.list' },
  'GET /v1/deployment/:id': { rate: 'deployment.read', timer: 'deployment.get_deployment' },
  'GET /v1/deployment/allocations/:id': { rate: 'deployment.list', timer: 'deployment.allocations' },
  'PUT /v1/deployment/promote/:id': { rate: 'deployment.write', timer: 'deployment.promote' },
  'PUT /v1/deployment/pause/:id': { rate: 'deployment.write', timer: 'deployment.pause' },
  'PUT /v1/deployment/fail/:id': { rate: 'deployment.write', timer: 'deployment.fail' },
  'PUT /v1/deployment/allocation-health/:id': { rate: 'deployment.write', timer: 'deployment.set_alloc_health' },
  'PUT /v1/deployment/unblock/:id': { rate: 'deployment.write', timer: 'deployment.unblock' },
  'GET /v1/evaluations': { rate: 'eval.list', timer: 'eval.list' },
  'GET /v1/evaluation/:id': { rate: 'eval.read', timer: 'eval.get_eval' },
  'GET /v1/evaluation/:id/allocations': { rate: 'eval.list', timer: 'eval.allocations' },
  'GET /v1/nodes': { rate: 'node.list', timer: 'client.list' },
  'GET /v1/node/:id': { rate: 'node.read', timer: 'client.get_node' },
  'GET /v1/node/:id/allocations': { rate: 'node.list', timer: 'client.get_allocs' },
  'PUT /v1/node/:id/drain': { rate: 'node.write', timer: 'client.update_drain' },
  'PUT /v1/node/:id/eligibility': { rate: 'node.write', timer: 'client.update_eligibility' },
  'GET /v1/status/leader': { rate: 'status.read' },
  'GET /v1/status/peers': { rate: 'status.list' },
  'Node.Register': { rate: 'node.write', timer: 'client.register' },
  'Node.UpdateStatus': { rate: 'node.write', timer: 'client.update_status' },
  'Node.UpdateAlloc': { rate: 'node.write', timer: 'client.update_alloc' },
  'Node.GetClientAllocs': { rate: 'node.list', timer: 'client.get_client_allocs' },
  'Alloc.GetAllocs': { rate: 'alloc.list', timer: 'alloc.get_allocs' },
  'Alloc.SignIdentities': { rate: 'alloc.write' },
  'Status.Ping': { rate: 'status.read' },
};
