import { count, fields, list, name, nodeId, request, truncatedText, type Infer } from '@steppe/domain/schema/internal';
import { defineRpcMethod, type RpcIdentity, type RpcTls } from '@steppe/rpc';
import * as v from 'valibot';
import type { NodeProof } from '../rpc/node-request.js';

/** A stuck agent repeats its report at this interval, so that servers can forget one that has died. */
export const STALL_REPORT_INTERVAL_MS = 1_000;
const MAX_FRAMES = 65;

const STACK = list(fields({ functionName: truncatedText(200), file: truncatedText(400), line: count }), MAX_FRAMES);

/** The content of the file in which the stall watch keeps the stack of a stuck agent. */
export const STUCK_THREAD = fields({ timeMs: count, durationMs: count, stack: STACK });

const STALL_REPORT = fields({
  /** The node's credentials. A server without the client role sends `null`, because its session identifies it. */
  node: v.nullable(fields({ nodeId, secretId: name })),
  /** The duration of the stall so far. 0 reports that the stall has ended. */
  stalledMs: count,
  /** The stack is empty if the agent serves no profiles. */
  stack: STACK,
  /** The agent's `enable_debug`, which decides who may see the stack if there are no ACLs. */
  isDebugEnabled: v.boolean(),
});
export interface StallReport extends Infer<typeof STALL_REPORT> {}

/** Reports where an agent is stuck. A separate thread of that agent calls each server. */
export const AgentReportStall = defineRpcMethod<StallReport, null>('Agent.ReportStall', {
  callers: ['server', 'client'],
  schema: request(STALL_REPORT),
});

/** What the program `stall-reporter` needs to call the servers as its agent. */
export interface ReporterData {
  readonly self: RpcIdentity;
  readonly node: NodeProof | null;
  readonly servers: readonly string[];
  readonly tls: RpcTls | undefined;
  readonly clusterKeys: readonly string[];
  readonly clientKeys: readonly string[];
  readonly insecure: boolean;
  readonly isDebugEnabled: boolean;
  readonly servesProfiles: boolean;
}
