import type { Evaluation, JobKey, Plan, PlanResult } from '@steppe/domain';
import { defineRpcMethod } from '@steppe/rpc';
import type { Delivery } from '@steppe/scheduler';

/** Calls from scheduler workers of other servers. Only the leader answers them. */
const callers = ['server'] as const;

interface EvalWithToken {
  readonly evaluation: Evaluation;
  readonly token: string;
}

export const EvalDequeue = defineRpcMethod<
  { readonly types: readonly string[]; readonly timeoutMs: number; readonly schedulerVersion: number },
  { readonly delivery: Delivery | null }
>('Eval.Dequeue', { callers });
export const EvalAck = defineRpcMethod<{ readonly evalId: string; readonly token: string }, null>('Eval.Ack', {
  callers,
});
export const EvalNack = defineRpcMethod<{ readonly evalId: string; readonly token: string }, null>('Eval.Nack', {
  callers,
});
export const EvalUpdate = defineRpcMethod<EvalWithToken, null>('Eval.Update', { callers });
export const EvalCreate = defineRpcMethod<EvalWithToken, null>('Eval.Create', { callers });
export const EvalReblock = defineRpcMethod<EvalWithToken, null>('Eval.Reblock', { callers });
export const PlanSubmit = defineRpcMethod<Plan, PlanResult>('Plan.Submit', { callers });

/** Deletes evaluations and allocations that garbage collection has selected. */
export const EvalReap = defineRpcMethod<
  { readonly evaluationIds: readonly string[]; readonly allocationIds: readonly string[] },
  null
>('Eval.Reap', { callers });
export const JobBatchDeregister = defineRpcMethod<{ readonly jobs: readonly JobKey[] }, null>('Job.BatchDeregister', {
  callers,
});
export const DeploymentReap = defineRpcMethod<{ readonly ids: readonly string[] }, null>('Deployment.Reap', {
  callers,
});
export const NodeBatchDeregister = defineRpcMethod<{ readonly ids: readonly string[] }, null>('Node.BatchDeregister', {
  callers,
});
