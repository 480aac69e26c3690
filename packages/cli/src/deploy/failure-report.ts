import type { AllocationListStub, ApiClient, Deployment } from '@steppe/api';
import { buildFailureSection, buildFailureTexts } from '../alloc/causes/failure-text.js';
import { failuresOf, type Failure } from '../alloc/causes/failure.js';
import { fetchDeploymentFailures, unreadableAllocs } from '../deployment/deployment-failures.js';

/** The general remedies name settings of a job file, which this command's users do not have. */
function advise(failures: readonly Failure[], evidence: string): readonly string[] {
  const causes = failures.map(({ cause }) => cause);
  // The driver reports this error only in the task's output. Such an app never listens, so the advice on ports would
  // mislead.
  if (evidence.includes('cannot tell whether to call the default function'))
    return ['-run=function has the default function of the app called, and -run=program leaves it to the app.'];
  return [
    causes.some(({ reason }) => reason.includes('connection refused')) &&
      'The app must listen on process.env.PORT, on all addresses and not only on localhost. -port sets a fixed port, and -healthy-deadline allows a slower start. An app without a port is one of "processes", with "web": false, under "steppe" in package.json.',
    // Node.js says it only in the output of the task.
    /Cannot find (?:module|package)/.test(evidence) &&
      'A release has only production dependencies. Move a missing package to "dependencies", or add !node_modules/NAME to .steppeignore.',
    // V8 says it only in the output of the task.
    (causes.some(({ kind }) => kind === 'oom') || evidence.includes('heap out of memory')) &&
      '-memory raises the memory of each instance.',
    // The task events of released agents have no code for it.
    causes.some(({ kind, reason }) => kind === 'exit' && reason.includes('config.heartbeat')) &&
      '-heartbeat lets the app block its event loop for longer.',
  ].filter((text) => text !== false);
}

/** Says why a deployment has failed. Never rejects. */
export async function buildFailureReport(client: ApiClient, deployment: Deployment): Promise<string> {
  let failures: readonly Failure[] = [];
  const causes = await fetchDeploymentFailures(client, deployment).then(
    (found) => buildFailureSection(client, (failures = found), { isVerbose: false }),
    unreadableAllocs,
  );
  if (causes === '') return '';
  const advice = advise(failures, causes).map((text) => `${text}\n`);
  const namespace = deployment.Namespace === 'default' ? '' : `-namespace=${deployment.Namespace} `;
  return `\n${causes}\n${advice.join('')}\`steppe job logs -all ${namespace}${deployment.JobID}\` has the whole output.\n`;
}

/** Why a task has not started. */
export const explainFailure = (client: ApiClient, alloc: AllocationListStub): Promise<string> =>
  buildFailureTexts(client, failuresOf([alloc], Date.now()), { isVerbose: false });
