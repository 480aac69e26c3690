import { goQuote, type FlagTable } from '@steppe/values';
import { buildUnplacedSection } from '../eval/current-failures.js';
import { displayId } from '../format/cells.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatTime } from '../format/time.js';
import { printDeploymentFailures } from './deployment-failures.js';
import { deploymentList } from './deployment-list.js';
import { findDeployment } from './deployment-lookup.js';
import { DeploymentMonitor } from './deployment-monitor.js';
import { deploymentDetails } from './deployment-table.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { jobPage, openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  monitor: { kind: 'bool', usage: 'monitor the deployment until it completes' },
  wait: { kind: 'string', value: 'duration', usage: 'with -monitor: maximum time between updates; default 2s' },
  ...UI_FLAG,
  verbose: { kind: 'bool', usage: 'show IDs in full, and with -monitor also the allocations' },
} as const satisfies FlagTable;

export const deploymentStatus = defineCommand({
  flags: FLAGS,
  takes: '[<deployment id or prefix>]',
  help: 'Lists deployments, or shows the state of one: how many allocations of each group are placed, healthy and unhealthy.',
  run: async ({ flags, args, io }) => {
    if (args.length === 0) return deploymentList.run({ flags, args, io });
    const isMonitoring = flags.monitor === true;
    if (isMonitoring && (flags.json === true || flags.t !== undefined)) {
      throw new Error("The monitor flag cannot be used with the '-json' or '-t' flags");
    }
    const every = flags.wait ?? '2s';
    positiveDuration('-wait', every);
    const client = createCommandClient({ flags, io });
    const isVerbose = flags.verbose === true;
    const deployment = await findDeployment(client, args);
    const { ID, Namespace, JobID } = deployment;
    await openUiIfRequested({ flags, io }, 'jobs', jobPage({ id: JobID, namespace: Namespace }));
    const unplaced = flags.json === true || flags.t !== undefined ? '' : await buildUnplacedSection(client, deployment);
    if (!isMonitoring) {
      const other = formatted(flags, deployment);
      io.writeOut(other ?? `${deploymentDetails(deployment, { isVerbose })}\n`);
      if (unplaced !== '') io.writeOut(`\n${unplaced}\n`);
      if (other === undefined) await printDeploymentFailures(client, deployment, { io, isVerbose });
      return 0;
    }
    if (unplaced !== '') io.writeError(`${unplaced}\n\n`);
    io.writeOut(`${formatTime(Date.now() * 1e6)}: Monitoring deployment ${goQuote(displayId(ID, isVerbose))}\n`);
    const monitor = new DeploymentMonitor(client, io, { isVerbose, namespace: Namespace, every });
    await untilInterrupted(io, (signal) => monitor.follow(ID, signal));
    return 0;
  },
});
