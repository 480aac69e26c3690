import type { ApiClient, Deployment } from '@steppe/api';
import { buildFailureSection } from '../alloc/causes/failure-text.js';
import { fetchDeploymentFailures, unreadableAllocs } from '../deployment/deployment-failures.js';

/** The general remedies name settings of a job file, which this command's users do not have. */
const ADVICE: readonly (readonly [symptom: RegExp, advice: string])[] = [
  [
    /^(?:Task|Group) .{0,500}connection refused/m,
    'The app must listen on process.env.PORT, on all addresses and not only on localhost. -port sets a fixed port, and -healthy-deadline allows a slower start.',
  ],
  [/Raise memory or memory_max|heap out of memory/, '-memory raises the memory of each instance.'],
  [/raise config\.heartbeat/, '-heartbeat lets the app block its event loop for longer.'],
];

/** Repeats why a deployment has failed, because the output of its revert has scrolled that away. Never rejects. */
export async function buildFailureReport(client: ApiClient, deployment: Deployment): Promise<string> {
  const causes = await fetchDeploymentFailures(client, deployment).then(
    (failures) => buildFailureSection(client, failures, { isVerbose: false }),
    unreadableAllocs,
  );
  if (causes === '') return '';
  const advice = ADVICE.filter(([symptom]) => symptom.test(causes)).map(([, text]) => `${text}\n`);
  const namespace = deployment.Namespace === 'default' ? '' : `-namespace=${deployment.Namespace} `;
  return `\n${causes}\n${advice.join('')}\`steppe job logs -all ${namespace}${deployment.JobID}\` has the whole output.\n`;
}
