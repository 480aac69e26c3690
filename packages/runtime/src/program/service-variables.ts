type Environment = Readonly<Record<string, string | undefined>>;

/** Exact names, because those such as `LISTEN_ADDR` belong to applications. See systemd.exec(5). */
const SERVICE_VARIABLES: ReadonlySet<string> = new Set([
  // Channels to systemd.
  'NOTIFY_SOCKET',
  'WATCHDOG_PID',
  'WATCHDOG_USEC',
  'FDSTORE',
  'JOURNAL_STREAM',
  'LOG_NAMESPACE',
  'MEMORY_PRESSURE_WATCH',
  'MEMORY_PRESSURE_WRITE',
  // Socket activation.
  'LISTEN_FDS',
  'LISTEN_FDNAMES',
  'LISTEN_PID',
  'LISTEN_PIDFDID',
  // This run of the unit, and its cause.
  'INVOCATION_ID',
  'DEBUG_INVOCATION',
  'SYSTEMD_EXEC_PID',
  'MAINPID',
  'MAINPIDFDID',
  'MANAGERPID',
  'MANAGERPIDFDID',
  'TRIGGER_UNIT',
  'TRIGGER_PATH',
  'TRIGGER_TIMER_REALTIME_USEC',
  'TRIGGER_TIMER_MONOTONIC_USEC',
  'MONITOR_UNIT',
  'MONITOR_INVOCATION_ID',
  'MONITOR_SERVICE_RESULT',
  'MONITOR_EXIT_CODE',
  'MONITOR_EXIT_STATUS',
  // Files of the unit.
  'PIDFILE',
  'CREDENTIALS_DIRECTORY',
  'RUNTIME_DIRECTORY',
  'STATE_DIRECTORY',
  'CACHE_DIRECTORY',
  'LOGS_DIRECTORY',
  'CONFIGURATION_DIRECTORY',
  // supervisord.
  'SUPERVISOR_ENABLED',
  'SUPERVISOR_GROUP_NAME',
  'SUPERVISOR_PROCESS_NAME',
  'SUPERVISOR_SERVER_URL',
]);

/**
 * An environment without the variables that a service manager has set for this process. A child that had them would
 * report its own state as that of the service, or use the service's files.
 */
export const withoutServiceVariables = (environment: Environment = process.env): Environment =>
  Object.fromEntries(Object.entries(environment).filter(([name]) => !SERVICE_VARIABLES.has(name)));
