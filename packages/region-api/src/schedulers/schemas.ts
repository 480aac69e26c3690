import { SCHEDULER_CONFIGURATION_WIRE } from '@steppe/domain';
import { FLAG, INTEGER, listOf, named, objectOf, oneOf, TEXT, TIME, written } from '@steppe/http/schema';
import { READ_META } from '../shared/read-meta.js';

export const WORKERS = named(
  'AgentSchedulerWorkersInfo',
  objectOf({
    schedulers: listOf(
      named(
        'AgentSchedulerWorkerInfo',
        objectOf({
          enabled_schedulers: listOf(TEXT),
          id: TEXT,
          started: TIME,
          status: oneOf('Starting', 'Started', 'Pausing', 'Paused', 'Resuming', 'Stopping', 'Stopped'),
          workload_status: oneOf(
            'UnknownStatus',
            'Running',
            'WaitingToDequeue',
            'WaitingForRaft',
            'Scheduling',
            'Backoff',
            'Stopped',
            'Paused',
          ),
        }),
      ),
    ),
    server_id: TEXT,
  }),
);
export const WORKER_CONFIGURATION = named(
  'AgentSchedulerWorkerConfigResponse',
  objectOf({ enabled_schedulers: listOf(TEXT), hash: TEXT, num_schedulers: INTEGER, server_id: TEXT }),
);
export const WORKER_CONFIGURATION_REQUEST = named(
  'AgentSchedulerWorkerConfigRequest',
  objectOf(
    {
      enabled_schedulers: {
        ...listOf(TEXT),
        description: 'Job types that the workers schedule. Must include `_core`.',
      },
    },
    { num_schedulers: { ...INTEGER, description: 'Number of workers, up to the number of CPUs. Default: 0.' } },
  ),
);

export const CONFIGURATION = named(
  'SchedulerConfigurationResponse',
  objectOf({
    ...READ_META,
    SchedulerConfig: written(SCHEDULER_CONFIGURATION_WIRE),
  }),
);
export const CHANGED = named('SchedulerSetConfigurationResponse', objectOf({ Index: INTEGER, Updated: FLAG }));
