// The tables of docs/benchmarks.md and the README. A figure names its workload, and the benchmark and row that have its values.

/** A figure of which less is better. */
const cost = (workload, benchmark, row, more = {}) => ({ workload, benchmark, row, ...more });
/** A figure of which more is better. */
const rate = (workload, benchmark, row, more = {}) => ({ workload, benchmark, row, isRate: true, ...more });

const MICROSECONDS = { columns: ['Steppe, µs', 'Nomad, µs'], unit: 'µs' };
const PER_SECOND = { unit: 'per second' };
const LARGEST_REGION = { columns: ['5,000 nodes, 100,000 allocations'] };
const BASELINE = { columns: ['Steppe', 'baseline'] };
const CHANGE = { columns: ['Change of one line'] };
const SLOPE = { columns: ['slope of the second half, per minute'], unit: 'MB' };

const TASK_START = cost(
  'From submitting a job until its one `raw_exec` task runs',
  'tasks',
  'from registering a job until its task runs',
);
const TASKS_OF_MANY_JOBS = rate(
  'Short tasks finished on one node: 100 jobs of one',
  'tasks',
  '100 jobs with a short task: tasks finished',
);
const TASK_MEMORY = cost(
  'Memory overhead for each of 50 running tasks, by proportional set size',
  'task-memory',
  'growth for each of 50 tasks',
);
const PLACED = 'with TLS, three servers, jobs of one allocation';
const JOBS_PLACED = rate(
  'Jobs placed, three new servers with ACLs and TLS: 1,000 from 32 writers',
  'registrations',
  `${PLACED}: placed`,
);
const REGISTRATION_RESPONSE = cost(
  'Response to a job registration, one server with 1,000 jobs',
  'registrations',
  'one server: response time, median of 100 after 1,000 jobs',
);
const SECURE_COMMAND = cost(
  'The whole command `node status`, with ACLs and TLS',
  'start',
  'time of `node status`, with ACLs, TLS and a saved connection',
);

const overloadFigures = (title, load) => [
  cost(`${title}: leadership lost`, 'overload', `${load}: leadership lost`),
  rate(`${title}: accepted`, 'overload', `${load}: accepted`),
  cost(`${title}: neither an answer nor a refusal`, 'overload', `${load}: neither answer nor refusal`),
  rate(`${title}: an operator's writes that succeed`, 'overload', `${load}: operator's writes that succeed`),
  rate(`${title}: health checks answered`, 'overload', `${load}: health answered`),
  cost(`${title}: memory of the largest agent`, 'overload', `${load}: memory of the largest agent`),
  cost(`${title}: normal again after the load`, 'overload', `${load}: normal again after the load`),
];

/** By the name in `<!-- generated: NAME -->`. A table without a `peer` shows budgets instead. */
export const TABLES = {
  summary: {
    peer: 'Nomad',
    figures: [TASK_START, TASKS_OF_MANY_JOBS, TASK_MEMORY, JOBS_PLACED, REGISTRATION_RESPONSE, SECURE_COMMAND],
  },
  api: {
    peer: 'Nomad',
    figures: [
      cost('CPU time of `/v1/agent/health`, 32 connections', 'http', '/v1/agent/health', MICROSECONDS),
      cost('CPU time of `/v1/agent/members`, 32 connections', 'http', '/v1/agent/members', MICROSECONDS),
      cost(
        'CPU time of a page of 100 from 10,000 jobs, at a changing position',
        'http',
        '100 from a changing position',
        MICROSECONDS,
      ),
      cost(
        'CPU time of a changing filter that 100 of 10,000 jobs pass',
        'http',
        'a changing filter that 100 rows pass',
        MICROSECONDS,
      ),
      rate(
        '`/v1/metrics` as JSON with 10,000 jobs; Steppe encodes it once per collection interval',
        'metrics',
        '10000 jobs, JSON',
        PER_SECOND,
      ),
      cost(
        'From starting `agent -dev` until its node is ready',
        'start',
        'time until the node of `agent -dev` is ready',
      ),
      cost('The whole command `node status`, without ACLs and TLS', 'start', 'time of `node status`'),
      SECURE_COMMAND,
    ],
  },
  tasks: {
    peer: 'Nomad',
    figures: [
      TASK_START,
      cost(
        'From submitting a job until its one container runs, on Podman',
        'containers',
        'from registering a job until its container runs',
      ),
      ...[10, 100].flatMap((count) => [
        cost(`Until one \`exec\` task with ${count} CSI volumes runs`, 'csi', `one task with ${count} volumes`),
        cost(`Until ${count} \`exec\` tasks with a CSI volume each run`, 'csi', `${count} tasks with a volume each`),
      ]),
      rate('Short tasks finished on one node: one job of 200', 'tasks', 'a job with 200 short tasks: tasks finished'),
      TASKS_OF_MANY_JOBS,
      cost('CPU time to plan 1,000 allocations on one node', 'scheduler', 'binpack'),
    ],
  },
  writes: {
    peer: 'Nomad',
    figures: [
      cost(
        'Response to a job registration, newly started agent with both roles',
        'tasks',
        'response to the registration of a job, idle agent',
      ),
      REGISTRATION_RESPONSE,
      JOBS_PLACED,
      rate('The same jobs, only accepted', 'registrations', `${PLACED}: accepted`),
      ...['1,000', '10,000'].flatMap((count) => [
        rate(
          `Jobs that place nothing, evaluated: up to job ${count}`,
          'registrations',
          `three servers, empty jobs up to ${count}: evaluated`,
        ),
        rate('The same jobs, only accepted', 'registrations', `three servers, empty jobs up to ${count}: accepted`),
      ]),
      rate(
        'Writes of namespaces on three servers, 32 writers',
        'leader',
        'namespaces written per second by 32 writers',
        PER_SECOND,
      ),
    ],
  },
  bursts: {
    peer: '0.4.0',
    figures: [
      ...['1,000 batch jobs, 10 nodes', '1,000 service jobs, 100 nodes', '1,000 service jobs, 1,000 nodes'].map(
        (workload) =>
          rate(`${workload}: placed`, 'bursts', `${workload}: placed per second`, { ...BASELINE, ...PER_SECOND }),
      ),
      cost(
        "The same: 99th percentile of the leader's event loop delay",
        'bursts',
        '1,000 service jobs, 1,000 nodes: p99 delay, ms',
        { ...BASELINE, unit: 'ms' },
      ),
    ],
  },
  width: {
    peer: 'Nomad',
    figures: [
      cost('`alloc logs` of 50 MB', 'width', '`alloc logs ALLOC`, large'),
      cost('The same, forwarded to another node', 'width', '`alloc logs FAR`, large'),
      cost('`alloc fs` of 50 MB', 'width', '`alloc fs ALLOC main/local/file`, large'),
      cost('The same, forwarded to another node', 'width', '`alloc fs FAR main/local/file`, large'),
      cost('The last 10,000 lines of that log', 'width', '`alloc logs -tail -n 10000 ALLOC`, large'),
      cost('`job validate`', 'width', '`job validate idle.nomad.hcl`, small'),
      cost('A list of 5,000 allocations, with a new filter', 'width', '`GET /v1/allocations`, filtered, large'),
      cost('A list of 2,000 jobs, with a new filter', 'width', '`GET /v1/jobs`, filtered, large'),
      cost('A directory of 10,000 files', 'width', '`GET /v1/client/fs/ls/:id`, large'),
      cost('A fuzzy search in the large region', 'width', '`PUT /v1/search/fuzzy`, large'),
      cost('A heap profile in the large region', 'width', '`GET /v1/agent/pprof/*`, heap, large'),
      cost('Request rate that a reader of `monitor` costs', 'monitor', 'share of the rate that a local reader costs'),
    ],
  },
  overload: {
    peer: 'Nomad',
    figures: [
      ...overloadFigures('Registrations', 'registrations'),
      ...overloadFigures('Lists', 'lists'),
      ...overloadFigures('Dispatches', 'dispatches'),
    ],
  },
  memory: {
    peer: 'Nomad',
    figures: [
      cost('Memory of an idle machine with a server and a client agent', 'idle', 'one machine: proportional set size'),
      cost('Its CPU time per second', 'idle', 'one machine: CPU time per second'),
      cost('Memory of three idle servers', 'idle', 'three servers: proportional set size'),
      cost('Their CPU time per second', 'idle', 'three servers: CPU time per second'),
      TASK_MEMORY,
    ],
  },
  growth: {
    figures: [
      cost('Growth of the live heap per minute, server', 'soak', 'server: live heap, MB', SLOPE),
      cost('Growth of the live heap per minute, client agent', 'soak', 'client: live heap, MB', SLOPE),
      cost('Growth of the live heap per minute, task supervisor', 'soak', 'supervisor: live heap, MB', SLOPE),
    ],
  },
  interruptions: {
    peer: 'Nomad',
    figures: [
      cost(
        'From killing the leader of three servers until the next one has written',
        'leader',
        'time until the next leader has written, median of 6',
      ),
      cost(
        'Downtime of one instance, updated to an image that takes 2 s to pull',
        'image-updates',
        'downtime of an update to an image that takes 2 s to pull',
      ),
      cost(
        'A secret of three instances changes: requests lost',
        'restarts',
        '3 instances, `max_parallel = 1`: requests lost',
      ),
      cost(
        'A secret of three instances changes: time until all have it',
        'restarts',
        '3 instances, `max_parallel = 1`: until all have the new secret',
      ),
      cost('Moving an ephemeral disk with one file of 1,000 MiB', 'disk-migration', 'one file of 1,000 MiB'),
      cost('Moving an ephemeral disk with 50,000 files of 4 KiB', 'disk-migration', '50,000 files of 4 KiB'),
    ],
  },
  deploy: {
    figures: [
      cost('From `steppe deploy` until a changed line answers, Express with 610 files', 'deploy', 'Express', CHANGE),
      cost('The same with 6,100 files', 'deploy', '10 times the dependencies', CHANGE),
      cost('An upload of 500 MB through a worker to three servers: memory added to a server', 'uploads', '500 MB', {
        columns: ['added to a server'],
      }),
      cost('The same: memory added to the worker, which also fetches it for a task', 'uploads', '500 MB', {
        columns: ['added to the worker'],
      }),
      cost(
        'Requests that the idle profiler costs a task, 100 connections',
        'task-profiler',
        'idle profiler, 100 connections',
        { columns: ['requests lost'] },
      ),
    ],
  },
  scale: {
    figures: [
      rate(
        'Allocations placed per second of CPU time, in jobs of 100',
        'scale',
        'allocations placed per second of CPU',
        LARGEST_REGION,
      ),
      cost(
        'Resident memory of the server, 20 s after the last placement',
        'scale',
        'RSS with the allocations, 20 s later',
        LARGEST_REGION,
      ),
      cost('Of that, for each node', 'scale', 'RSS for each node', LARGEST_REGION),
      cost('Live heap for each allocation', 'scale', 'live heap for each allocation', LARGEST_REGION),
      cost('Highest resident memory of the server', 'scale', 'highest RSS', LARGEST_REGION),
      cost(
        'Slowest health request while placing, with 100 event streams and 1,000 blocking queries',
        'stalls',
        'slowest health answer',
        { columns: ['result'] },
      ),
      cost('The 99th percentile of those requests', 'stalls', '99th percentile', { columns: ['result'] }),
    ],
  },
  dns: {
    peer: 'Consul',
    figures: [
      ['1 instance, A over UDP', 'service of 1, A, UDP'],
      ['1 instance, SRV over a new TCP connection', 'service of 1, SRV, TCP'],
      ['50 instances, SRV over UDP with EDNS', 'service of 50, SRV, EDNS'],
      ['500 instances, A over UDP', 'service of 500, A, UDP'],
      ['500 instances, SRV over a new TCP connection', 'service of 500, SRV, TCP'],
      ['5,000 instances, SRV over a new TCP connection', 'service of 5000, SRV, TCP'],
    ].map(([workload, row]) => rate(workload, 'dns', row, { columns: ['Steppe', 'Consul'] })),
  },
  profiling: {
    figures: [
      rate(
        'Share of the request rate that remains during a CPU profile',
        'profiling',
        'CPU profile, 100 samples per second',
        { columns: ['ratio'] },
      ),
      rate(
        'Share of the request rate that remains with a heap profile each second',
        'profiling',
        'heap, once per second',
        { columns: ['ratio'] },
      ),
    ],
  },
  libraries: {
    peer: 'Peer',
    figures: [
      cost('`acl` beside CASL: a check against 100 exact rules', 'acl', 'check, 100 exact rules, ns', {
        columns: ['steppe', 'CASL, types'],
        unit: 'ns',
      }),
      cost('`acl` beside CASL: a check against 2 rules with patterns', 'acl', 'check, 2 pattern rules, ns', {
        columns: ['steppe', 'CASL, conditions'],
        unit: 'ns',
      }),
      cost('`gossip` beside serf: 16 members learn of a join', 'gossip', 'join, 16 members', {
        columns: ['Steppe', 'serf'],
      }),
      cost('`gossip` beside serf: 16 members learn of a failure', 'gossip', 'failure detected, 16 members', {
        columns: ['Steppe', 'serf'],
      }),
      cost('`log-stream` beside pino: writing a line as text', 'log-stream', 'line written as text, ns', {
        columns: ['log hub', 'pino'],
        unit: 'ns',
      }),
      cost('`log-stream` beside pino: writing a line as JSON', 'log-stream', 'line written as JSON, ns', {
        columns: ['log hub', 'pino'],
        unit: 'ns',
      }),
    ],
  },
};
