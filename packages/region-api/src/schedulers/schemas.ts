import { INTEGER, listOf, named, objectOf, oneOf, TEXT, TIME } from '@steppe/http/schema';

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
  objectOf({ enabled_schedulers: listOf(TEXT), num_schedulers: INTEGER, server_id: TEXT }),
);
export const WORKER_CONFIGURATION_REQUEST = named(
  'AgentSchedulerWorkerConfigRequest',
  objectOf({ enabled_schedulers: listOf(TEXT) }, { num_schedulers: INTEGER }),
);
