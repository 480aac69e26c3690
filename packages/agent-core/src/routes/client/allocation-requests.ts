import type { TaskRestart, TaskSignal } from '@steppe/client';
import { flag, text, wireSchema } from '@steppe/domain';
import { jsonBody } from '@steppe/http';
import { decodedBody } from '@steppe/http/internal';
import { FLAG, objectOf, TEXT } from '@steppe/http/schema';
import { agentError } from '../errors.js';

export const RESTART_BODY = decodedBody(
  objectOf({}, { AllTasks: FLAG, TaskName: { ...TEXT, description: 'Default: all running tasks.' } }),
  decodeRestart,
  { isOptional: true },
);
export const SIGNAL_BODY = decodedBody(
  objectOf({ Signal: TEXT }, { Task: { ...TEXT, description: 'Default: all running tasks.' } }),
  decodeSignal,
);

const RESTART_WIRE = wireSchema({ task: text('TaskName'), allTasks: flag('AllTasks') });

/**
 * Decodes the body of `/v1/client/allocation/:id/restart`; an empty one restarts every running task.
 * @throws BODY_INVALID, FIELD_INVALID, ALLOC_RESTART_CONFLICT
 */
function decodeRestart(body: Buffer): TaskRestart {
  if (body.length === 0) return RESTART_WIRE.empty;
  const restart = RESTART_WIRE.decode(jsonBody(body), 'Request');
  if (restart.allTasks && restart.task !== '') throw agentError('ALLOC_RESTART_CONFLICT', restart.task);
  return restart;
}

const SIGNAL_WIRE = wireSchema({ task: text('Task'), signal: text('Signal') });

/**
 * Decodes the body of `/v1/client/allocation/:id/signal`.
 * @throws BODY_EMPTY, BODY_INVALID, FIELD_INVALID, ALLOC_SIGNAL_MISSING
 */
function decodeSignal(body: Buffer): TaskSignal {
  const request = SIGNAL_WIRE.decode(jsonBody(body), 'Request');
  if (request.signal === '') throw agentError('ALLOC_SIGNAL_MISSING');
  return request;
}
