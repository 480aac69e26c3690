import { secretOf } from '../kit/test-agent.js';
import type { RpcFixture } from './rpc-fixture.js';

/** A valid request with every optional field, for each method that clients may call. */
export async function rpcSamples({
  node,
  drained,
  allocId,
  victimAllocId,
}: RpcFixture): Promise<Readonly<Record<string, unknown>>> {
  const { proof, registration } = node;
  const details = { kill_timeout: '5s', exit_code: '0' };
  const events = [{ type: 'Killing', timeMs: 1, message: '', displayMessage: '', details }];
  const task = {
    state: 'running',
    failed: false,
    restarts: 0,
    lastRestartMs: 0,
    startedAtMs: 1,
    finishedAtMs: 0,
    events,
  };
  const consul = { meta: { a: 'b' }, status: '' };
  const report = {
    id: allocId,
    clientStatus: 'running',
    clientDescription: '',
    taskStates: { t: task },
    networkStatus: {
      interfaceName: '',
      address: '',
      addressIpv6: '',
      dns: { servers: [], searches: [], options: [''] },
    },
    health: { isHealthy: true, atMs: 1, deploymentId: '' },
    services: [{ id: `_nomad-task-${allocId}-own`, serviceName: 'own', tags: ['a'], address: 'a', port: 1, consul }],
  };
  const signing = { ...proof, allocId, names: [{ task: 't', identity: 'default' }], minIndex: 0 };
  const { identities } = (await node.send({ name: 'Alloc.SignIdentities', kind: 'unary' }, signing)) as {
    identities: { token: string }[];
  };
  const secretId = secretOf('reader');
  return {
    'Status.Ping': null,
    'Node.Register': { node: registration, secretId: proof.secretId },
    'Node.UpdateStatus': { ...proof, status: 'ready' },
    'Node.GetClientAllocs': { ...proof, minIndex: 0, maxWaitMs: 0, count: 0 },
    'Node.WatchAllocs': { ...proof, minIndex: 0, maxWaitMs: 0, count: 0 },
    'Alloc.GetAllocs': { ...proof, ids: [allocId], minIndex: 0 },
    'Alloc.SignIdentities': signing,
    'Alloc.Read': { ...proof, allocId, minIndex: 0 },
    'Alloc.GetPredecessors': { ...proof, allocId, minIndex: 0, maxWaitMs: 0 },
    'CSI.Claim': { ...proof, allocId, volume: 'data' },
    'Alloc.AcquireRestartSlot': { ...proof, allocId },
    'Alloc.RenewRestartSlot': { ...proof, allocId },
    'Alloc.ReleaseRestartSlot': { ...proof, allocId },
    'Alloc.AwaitIngress': { ...proof, allocId, kept: ['instance'] },
    'Disk.GetDemands': { ...proof, ids: [allocId] },
    'Disk.Read': { ...proof, allocId, predecessorId: victimAllocId, minIndex: 0 },
    'Upload.Read': { ...proof, allocId, digest: `sha256:${'0'.repeat(64)}`, minIndex: 0 },
    'Node.UpdateAlloc': { ...proof, reports: [report] },
    'Node.GetServices': { ...proof, read: 'changes', namespace: 'default', service: '', minIndex: 0, epoch: '' },
    'Node.GetAddresses': { ...proof, version: '', table: 'private' },
    'Node.GetVolumes': { ...proof, minIndex: 0, maxWaitMs: 0 },
    'Node.UpdateVolumes': {
      ...proof,
      reports: [{ id: 'v', step: 'create', problem: '', hostPath: '', capacityBytes: 1 }],
    },
    'Node.DrainSelf': { ...drained.proof, deadlineMs: 0, ignoreSystemJobs: false },
    'Node.GetDrain': proof,
    'Node.Rejoin': proof,
    'Node.AnnounceRestart': drained.proof,
    'Agent.ReportStall': { node: proof, stalledMs: 0, stack: [], isDebugEnabled: false },
    'Node.GetRestartLosses': { ...proof, sinceIndex: 1 },
    'Node.ReportUsage': {
      ...proof,
      host: { cpuMhz: 1, memoryBytes: 1 },
      allocations: [{ id: allocId, cpuMhz: 1, memoryBytes: 1 }],
    },
    'Node.RenewCertificate': { ...proof, request: '' },
    'ACL.WhoAmI': { secretId },
    'ACL.Workload': { secretId: identities[0]?.token },
    'ACL.GetPolicies': { secretId, names: ['reader'] },
    'ACL.GetRolesByID': { secretId, ids: [] },
    'Agent.Api': { id: 'a', method: 'GET', url: '/v1/nodes', authToken: null, headers: { accept: '' }, hops: 1 },
  };
}

/** Valid requests that this server cannot grant. */
export const REFUSED_SAMPLES: Readonly<Record<string, string>> = {
  'Disk.Read': 'HANDOVER_REFUSED',
  'Upload.Read': 'UPLOAD_NOT_FOUND',
  'Node.RenewCertificate': 'ISSUER_MISSING',
};
