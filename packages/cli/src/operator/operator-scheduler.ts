import type { ApiClient, SchedulerConfiguration } from '@steppe/api';
import { SCHEDULER_ALGORITHMS } from '@steppe/domain/internal';
import type { FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatKeyValues } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';

const PATH = '/v1/operator/scheduler/configuration';

async function fetchSettings(client: ApiClient): Promise<SchedulerConfiguration> {
  const reply = await withErrorPrefix('Error querying scheduler configuration: ', () => client.get(PATH));
  return reply.SchedulerConfig;
}

export const schedulerGetConfig = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Shows the scheduler configuration of the region.',
  run: async ({ flags, io }) => {
    const settings = await fetchSettings(createCommandClient({ flags, io }));
    const { PreemptionConfig: preemption } = settings;
    const table = formatKeyValues([
      ['Scheduler Algorithm', settings.SchedulerAlgorithm],
      ['Memory Oversubscription', `${settings.MemoryOversubscriptionEnabled}`],
      ['Reject Job Registration', `${settings.RejectJobRegistration}`],
      ['Pause Eval Broker', `${settings.PauseEvalBroker}`],
      ['Preemption System Scheduler', `${preemption?.SystemSchedulerEnabled}`],
      ['Preemption Service Scheduler', `${preemption?.ServiceSchedulerEnabled}`],
      ['Preemption Batch Scheduler', `${preemption?.BatchSchedulerEnabled}`],
      ['Preemption SysBatch Scheduler', `${preemption?.SysBatchSchedulerEnabled}`],
      ['Node Limit For Feasibility Checks', `${settings.NodeLimitForFeasibilityChecks ?? 0}`],
      ['Modify Index', `${settings.ModifyIndex}`],
    ]);
    io.writeOut(formatted(flags, settings) ?? `${table}\n`);
    return 0;
  },
});

const SET_FLAGS = {
  ...CLIENT_FLAGS,
  'check-index': { kind: 'int', usage: 'change the settings only if they have this modify index' },
  'scheduler-algorithm': { kind: 'string', oneOf: SCHEDULER_ALGORITHMS, usage: 'binpack or spread' },
  'memory-oversubscription': { kind: 'bool', usage: 'allow tasks to exceed their reserved memory' },
  'reject-job-registration': { kind: 'bool', usage: 'reject job registrations except with management tokens' },
  'pause-eval-broker': { kind: 'bool', usage: 'stop processing evaluations' },
  'preempt-system-scheduler': { kind: 'bool', usage: 'let system jobs preempt others' },
  'preempt-service-scheduler': { kind: 'bool', usage: 'let service jobs preempt others' },
  'preempt-batch-scheduler': { kind: 'bool', usage: 'let batch jobs preempt others' },
  'preempt-sysbatch-scheduler': { kind: 'bool', usage: 'let sysbatch jobs preempt others' },
  'node-limit-for-feasibility-checks': {
    kind: 'int',
    usage: 'number of nodes to consider for jobs with affinities or spreads',
  },
  'node-limit': { kind: 'int', usage: 'the same as -node-limit-for-feasibility-checks' },
} as const satisfies FlagTable;

export const schedulerSetConfig = defineCommand({
  flags: SET_FLAGS,
  takes: '',
  help: 'Changes the scheduler configuration of the region. Other settings keep their values.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const now = await fetchSettings(client);
    const settings = {
      ...now,
      ...given({
        SchedulerAlgorithm: flags['scheduler-algorithm'],
        MemoryOversubscriptionEnabled: flags['memory-oversubscription'],
        RejectJobRegistration: flags['reject-job-registration'],
        PauseEvalBroker: flags['pause-eval-broker'],
        NodeLimitForFeasibilityChecks: flags['node-limit-for-feasibility-checks'] ?? flags['node-limit'],
      }),
      PreemptionConfig: {
        ...now.PreemptionConfig,
        ...given({
          SystemSchedulerEnabled: flags['preempt-system-scheduler'],
          ServiceSchedulerEnabled: flags['preempt-service-scheduler'],
          BatchSchedulerEnabled: flags['preempt-batch-scheduler'],
          SysBatchSchedulerEnabled: flags['preempt-sysbatch-scheduler'],
        }),
      },
    };
    // Check-and-set, so that concurrent changes are not overwritten.
    const cas = flags['check-index'] ?? now.ModifyIndex;
    const { Updated } = await withErrorPrefix('Error setting scheduler configuration: ', () =>
      client.put(PATH, { cas }, settings),
    );
    if (!Updated) {
      io.writeError('Scheduler configuration could not be atomically updated, please try again\n');
      return 1;
    }
    io.writeOut('Scheduler configuration updated!\n');
    return 0;
  },
});

const given = (values: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
