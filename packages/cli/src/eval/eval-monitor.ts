import type { AllocationListStub, ApiClient, Evaluation } from '@steppe/api';
import { formatSpan } from '@steppe/command-line/internal';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { setTimeout as wait } from 'node:timers/promises';
import { placementFailures } from '#workstation';
import { DeploymentMonitor } from '../deployment/deployment-monitor.js';
import { displayId } from '../format/cells.js';
import { formatTime, timeMs } from '../format/time.js';
import type { CliIo } from '../shared/cli-io.js';
import { inNamespace } from '../shared/in-namespace.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { buildUnplacedSection } from './current-failures.js';

/** Exit code if the evaluation has finished but some allocations could not be placed. */
const NOT_ALL_PLACED = 2;
const NS_PER_MS = 1e6;

interface MonitorOptions {
  readonly isVerbose: boolean;
  /** Namespace of the evaluation, if it differs from that of the request. */
  readonly namespace?: string | undefined;
  /** Whether to follow the deployment of the evaluation, too; default false. */
  readonly withDeployment?: boolean;
}

/** Reports the progress of an evaluation and its follow-ups until the last one has finished, and then of their deployment. */
export class EvalMonitor {
  readonly #client: ApiClient;
  readonly #io: CliIo;
  readonly #isVerbose: boolean;
  readonly #withDeployment: boolean;
  readonly #namespace: string | undefined;
  readonly #query: { readonly namespace?: string };

  constructor(client: ApiClient, io: CliIo, { isVerbose, namespace, withDeployment = false }: MonitorOptions) {
    this.#client = client;
    this.#io = io;
    this.#isVerbose = isVerbose;
    this.#withDeployment = withDeployment;
    this.#namespace = namespace;
    this.#query = inNamespace(namespace);
  }

  /**
   * @returns the exit code: 0 if the deployment succeeded, or everything was placed without one; 2 if something could not be
   * placed; 1 if the deployment failed or the user interrupted
   */
  async follow(evalId: string): Promise<number> {
    return (await untilInterrupted(this.#io, (signal) => this.#followAll(evalId, signal))) ?? 1;
  }

  async #followAll(evalId: string, signal: AbortSignal): Promise<number> {
    let code = 0;
    let deploymentId = '';
    for (let id: string | undefined = evalId; id !== undefined; ) {
      const evaluation: Evaluation = await this.#end(id, signal);
      code = await this.#reportResult(evaluation);
      if (code === 0) await this.#warnWithoutNodes(evaluation);
      // A follow-up evaluation may start a new deployment.
      deploymentId = evaluation.DeploymentID ?? deploymentId;
      id = await this.#waitForNext(evaluation, signal);
    }
    if (deploymentId === '' || !this.#withDeployment) return code;
    this.#writeHeadline(`Monitoring deployment ${this.#quotedId(deploymentId)}`);
    const options = { isVerbose: this.#isVerbose, namespace: this.#namespace, indent: '    ' };
    const isSuccessful = await new DeploymentMonitor(this.#client, this.#io, options).follow(deploymentId, signal);
    if (!isSuccessful && code === 0) await this.#reportUnplaced(deploymentId);
    return isSuccessful ? 0 : 1;
  }

  /** A system job without nodes has nothing to place, so its evaluation succeeds. */
  async #warnWithoutNodes({ Type, TriggeredBy, JobID: id, Namespace: namespace }: Evaluation): Promise<void> {
    if ((Type !== 'system' && Type !== 'sysbatch') || TriggeredBy !== 'job-register') return;
    const health = await this.#client.get('/v1/job/{id}/health', { id, namespace }).catch(() => undefined);
    if (health?.Status === 'blocked' || health?.Volume !== undefined)
      this.#io.writeError(`Warning: the job runs nowhere. ${oneLine(health.Reason)}\n`);
  }

  /** Reports placements that have failed in later steps of a deployment. */
  async #reportUnplaced(id: string): Promise<void> {
    const deployment = await this.#client.get('/v1/deployment/{id}', { id, ...this.#query }).catch(() => undefined);
    const text = deployment === undefined ? '' : await buildUnplacedSection(this.#client, deployment);
    if (text !== '') this.#io.writeError(`${text}\n`);
  }

  /** Reports each change of an evaluation. @returns its final state */
  async #end(id: string, signal: AbortSignal): Promise<Evaluation> {
    this.#writeHeadline(`Monitoring evaluation ${this.#quotedId(id)}`);
    let before: Evaluation | undefined;
    const parameters = { id, ...this.#query, related: true };
    for await (const now of this.#client.watch('/v1/evaluation/{id}', parameters, { signal })) {
      if (before === undefined) this.#writeLine(triggerOf(now));
      const { DeploymentID = '' } = now;
      if (DeploymentID !== '' && (before?.DeploymentID ?? '') === '') {
        this.#writeLine(`Evaluation within deployment: ${this.#quotedId(DeploymentID)}`);
      }
      if (now.Status !== 'pending') await this.#reportAllocs(now);
      const { Status = 'pending' } = before ?? {};
      if (Status !== now.Status) {
        this.#writeLine(`Evaluation status changed: ${goQuote(Status)} -> ${goQuote(now.Status)}`);
      }
      // A blocked evaluation may wait for capacity indefinitely.
      if (now.Status !== 'pending') return now;
      before = now;
    }
    throw signal.reason;
  }

  /** Reports the allocations that an evaluation has created or changed. */
  async #reportAllocs(evaluation: Evaluation): Promise<void> {
    const allocs = await this.#client.get('/v1/evaluation/{id}/allocations', { id: evaluation.ID, ...this.#query });
    for (const alloc of allocs ?? []) this.#writeLine(this.#describe(alloc, evaluation));
  }

  /** Reports the result of an evaluation. */
  async #reportResult(evaluation: Evaluation): Promise<number> {
    const { ID, Status, StatusDescription = '', FailedTGAllocs, BlockedEval = '' } = evaluation;
    const failed = FailedTGAllocs ?? {};
    if (Status === 'blocked') {
      this.#writeHeadline(`Evaluation ${this.#quotedId(ID)} is waiting for capacity`);
    } else if (Object.keys(failed).length === 0) {
      const why = StatusDescription === '' ? '' : `: ${StatusDescription}`;
      this.#writeHeadline(`Evaluation ${this.#quotedId(ID)} finished with status ${goQuote(Status)}${why}`);
      return Status === 'complete' ? 0 : NOT_ALL_PLACED;
    } else {
      this.#writeHeadline(
        `Evaluation ${this.#quotedId(ID)} finished with status ${goQuote(Status)} but failed to place all allocations:`,
      );
    }
    if (Object.keys(failed).length > 0) this.#io.writeOut(`${indented(placementFailures(failed))}\n`);
    if (BlockedEval !== '') {
      this.#io.writeOut(
        `    Evaluation ${this.#quotedId(BlockedEval)} waiting for additional capacity to place remainder\n`,
      );
    }
    return NOT_ALL_PLACED;
  }

  /** Waits until the follow-up evaluation is due, if there is one. @returns its ID */
  async #waitForNext({ NextEval = '', Wait = 0 }: Evaluation, signal: AbortSignal): Promise<string | undefined> {
    if (NextEval === '') return undefined;
    const next = await this.#client.get('/v1/evaluation/{id}', { id: NextEval, ...this.#query });
    const until = timeMs(next.WaitUntil);
    const pauseMs = Math.max(0, until === undefined ? (next.Wait ?? Wait) / NS_PER_MS : until - Date.now());
    this.#writeHeadline(`Monitoring next evaluation ${this.#quotedId(NextEval)} in ${formatSpan(pauseMs)}`);
    // Longer delays overflow Node's timers.
    await wait(Math.min(pauseMs, 2 ** 31 - 1), undefined, { signal });
    return NextEval;
  }

  #describe(alloc: AllocationListStub, { CreateIndex = 0 }: Evaluation): string {
    const { ID, NodeID, TaskGroup, DesiredStatus } = alloc;
    const where = `node ${this.#quotedId(NodeID)}, group ${goQuote(TaskGroup)}`;
    if (DesiredStatus !== 'run') return `Allocation ${this.#quotedId(ID)} marked to ${DesiredStatus}: ${where}`;
    // An allocation that is older than the evaluation was updated in place.
    return (alloc.CreateIndex ?? 0) >= CreateIndex
      ? `Allocation ${this.#quotedId(ID)} created: ${where}`
      : `Allocation ${this.#quotedId(ID)} modified: ${where}`;
  }

  #quotedId(id: string): string {
    return goQuote(displayId(id, this.#isVerbose));
  }

  #writeHeadline(text: string): void {
    this.#io.writeOut(`==> ${now()}: ${oneLine(text)}\n`);
  }

  #writeLine(text: string): void {
    this.#io.writeOut(`    ${now()}: ${oneLine(text)}\n`);
  }
}

function triggerOf({ TriggeredBy, NodeID = '', JobID }: Evaluation): string {
  return TriggeredBy === 'node-update' && NodeID !== ''
    ? `Evaluation triggered by node ${goQuote(NodeID)}`
    : `Evaluation triggered by job ${goQuote(JobID ?? '')}`;
}

const now = (): string => formatTime(Date.now() * 1e6);

const indented = (text: string): string =>
  text
    .split('\n')
    .map((line) => (line === '' ? '' : `    ${line}`))
    .join('\n');
