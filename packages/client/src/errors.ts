import { SteppeError } from '@steppe/values';
import type { UntimedEvent } from './task-events.js';

/** Error codes of this package. */
export type ClientErrorDetail =
  /**
   * None of the given servers answered. The message has one line `Server at address <ip:port> failed ping: <cause>` for
   * each.
   */
  | { readonly code: 'CLIENT_SERVERS_UNREACHABLE'; readonly addresses: readonly string[] }
  /** Invalid server address. */
  | { readonly code: 'CLIENT_SERVER_ADDRESS_INVALID'; readonly address: string }
  /** No servers are known. Message: `no servers`. */
  | { readonly code: 'CLIENT_SERVERS_UNKNOWN' }
  /** A server sent an invalid reply to a registration or heartbeat. */
  | { readonly code: 'CLIENT_REPLY_INVALID'; readonly server: string; readonly field: string }
  /** A file in the state directory does not contain a UUID. The message names the file. */
  | { readonly code: 'CLIENT_IDENTITY_INVALID'; readonly file: string }
  /** A change of the node's metadata is empty or too large, or has an invalid key. The message says which. */
  | { readonly code: 'CLIENT_METADATA_INVALID' }
  /** Invalid driver settings in a task. The message names the driver, setting and value. */
  | { readonly code: 'DRIVER_CONFIG_INVALID'; readonly driver: string; readonly setting: string }
  /** The driver is disabled on this node. */
  | { readonly code: 'DRIVER_DISABLED'; readonly driver: string }
  /** The driver cannot start the task on this node; another attempt would fail as well. Message: the reason. */
  | { readonly code: 'DRIVER_START_REFUSED' }
  /** A program could not be started. */
  | { readonly code: 'DRIVER_START_FAILED'; readonly task: string }
  /** Unknown signal, or one that the task cannot receive. The message names it. */
  | { readonly code: 'DRIVER_SIGNAL_INVALID'; readonly signal: string }
  /** A fingerprinter found nothing or timed out. Only logged. */
  | { readonly code: 'CLIENT_FINGERPRINT_FAILED'; readonly fingerprinter: string }
  /** An allocation id or task name cannot be used as a directory name. */
  | { readonly code: 'CLIENT_ALLOC_NAME_INVALID'; readonly value: string }
  /** The allocation is not on this node. Message: `Unknown allocation "<id>"`. */
  | { readonly code: 'CLIENT_ALLOC_UNKNOWN'; readonly allocId: string }
  /** The allocation has no running tasks or is stopping. Message: `Allocation "<id>" is not running`. */
  | { readonly code: 'CLIENT_ALLOC_NOT_RUNNING'; readonly allocId: string }
  /**
   * The allocation cannot be removed, because it is not terminal or no server has acknowledged its final status. The
   * message names it.
   */
  | { readonly code: 'CLIENT_ALLOC_NOT_ENDED'; readonly allocId: string }
  /** The ephemeral disk that another node sends is invalid, or cannot be stored. The message says why. */
  | { readonly code: 'CLIENT_DISK_REJECTED' }
  /** An ephemeral disk cannot be sent to another node. The message says why. */
  | { readonly code: 'CLIENT_DISK_UNREADABLE' }
  /** The files of a host volume cannot be read or replaced. The message says why. */
  | { readonly code: 'CLIENT_VOLUME_REFUSED' }
  /** A port is not declared, is not the allocation's own, or accepts no connection. The message says which. */
  | { readonly code: 'CLIENT_PORT_UNAVAILABLE'; readonly label: string }
  /** The task is not running. Message: `Task "<name>" is not running`. */
  | { readonly code: 'CLIENT_TASK_NOT_RUNNING'; readonly task: string }
  /** The allocation has no task with that name. Message: `unknown task name "<name>"`. */
  | { readonly code: 'CLIENT_TASK_UNKNOWN'; readonly task: string }
  /** The task's driver does not support exec. The message names the driver. */
  | { readonly code: 'CLIENT_COMMAND_UNSUPPORTED'; readonly task: string }
  /** A hook could not prepare a task. The event tells users about it; `effect` says what follows. */
  | {
      readonly code: 'CLIENT_HOOK_FAILED';
      readonly event: UntimedEvent;
      readonly effect: 'retry' | 'stop' | 'fail';
    }
  /** A path leads out of the allocation's or task's directory, into secrets, or to something other than a regular file. */
  | { readonly code: 'CLIENT_FILE_REFUSED'; readonly path: string }
  /** The path does not exist, or is not a directory where one is required. */
  | { readonly code: 'CLIENT_FILE_NOT_FOUND'; readonly path: string }
  /** An offset or limit is not a non-negative integer. The message names the field and its value. */
  | { readonly code: 'CLIENT_FILE_RANGE_INVALID'; readonly field: string };

export type ClientError = SteppeError<ClientErrorDetail>;

export function clientError(detail: ClientErrorDetail, message: string, cause?: unknown): ClientError {
  return new SteppeError(detail, message, cause === undefined ? undefined : { cause });
}

export const taskUnknown = (task: string): ClientError =>
  clientError({ code: 'CLIENT_TASK_UNKNOWN', task }, `unknown task name ${JSON.stringify(task)}`);
