import { SteppeError } from '@steppe/values';

/** Error codes of this package. */
export type LogStreamErrorDetail =
  /**
   * A systemd unit name is not accepted. Messages: `service name too long`, `service name must include 'nomad`, `invalid
   * suffix`, `<prefix> does not meet systemd conventions`.
   */
  | { readonly code: 'SERVICE_NAME_INVALID'; readonly serviceName: string }
  /** An export from disk was requested, but the agent has no log file. Message: `No nomad log file defined`. */
  | { readonly code: 'LOG_FILE_UNDEFINED' }
  /** The log file cannot be opened or read. Message: `open <path>: <reason>`. */
  | { readonly code: 'LOG_FILE_UNREADABLE'; readonly path: string }
  /** The log file cannot be created or appended to. Message: `open <path>: <reason>`. */
  | { readonly code: 'LOG_FILE_UNWRITABLE'; readonly path: string }
  /** The journal was requested on a platform without one. Message: `journald log monitoring only available on linux`. */
  | { readonly code: 'JOURNALD_UNSUPPORTED'; readonly platform: string }
  /** `journalctl` cannot be run. Message: `exec: "journalctl": executable file not found in $PATH`, or the system's reason. */
  | { readonly code: 'JOURNALCTL_UNAVAILABLE'; readonly command: string }
  /** No contributed source has this name. */
  | { readonly code: 'LOG_SOURCE_UNKNOWN'; readonly source: string }
  /** The directory of the ring cannot be used. Message: `log_ring: <path>: <reason>`. */
  | { readonly code: 'LOG_RING_UNUSABLE'; readonly path: string }
  /** The system log is available only on Linux. Message: `syslog is not available on <platform>`. */
  | { readonly code: 'SYSLOG_UNSUPPORTED'; readonly platform: string }
  /** The system log has no such facility. Message: `invalid syslog facility: <facility>`. */
  | { readonly code: 'SYSLOG_FACILITY_INVALID'; readonly facility: string }
  /** Too many loggers have a temporary level. Message: `too many log level overrides: the limit is <limit> loggers`. */
  | { readonly code: 'LOGGER_LEVELS_FULL'; readonly limit: number }
  /** The logger name is invalid. Message: `invalid logger name: "<name>"`. */
  | { readonly code: 'LOGGER_NAME_INVALID'; readonly logger: string }
  /** A stream contains an invalid frame; `text` is its start. */
  | { readonly code: 'STREAM_FRAME_INVALID'; readonly text: string };

export type LogStreamError = SteppeError<LogStreamErrorDetail>;

export function logStreamError(detail: LogStreamErrorDetail, message: string, cause?: unknown): LogStreamError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}
