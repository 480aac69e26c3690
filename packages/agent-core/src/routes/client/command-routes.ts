import { callerLabel } from '@steppe/acl/internal';
import type { ClientRuntime, HostedTask } from '@steppe/client';
import type { Task } from '@steppe/domain';
import {
  apiError,
  defineRoute,
  stream,
  type ApiRequest,
  type HttpRouteContribution,
  type PathParameters,
  type Query,
  type Reply,
} from '@steppe/http';
import { checkedLater } from '@steppe/http/internal';
import { FLAG, TEXT } from '@steppe/http/schema';
import type { Logger } from '@steppe/runtime';
import { errorMessage, goQuote, isSteppeError } from '@steppe/values';
import { agentError } from '../errors.js';
import { COMMAND_INPUT, COMMAND_OUTPUT } from '../schemas/streams.js';
import { allocationPermission } from './allocation-target.js';
import { CommandSession } from './command-session.js';
import { requireAllocation } from './require-allocation.js';

export interface CommandRoutesDeps {
  readonly client: () => ClientRuntime;
  readonly logger: Logger;
  /** `client.disable_remote_exec`. */
  readonly isDisabled?: boolean;
}

interface ExecTarget {
  /** Id of the allocation. */
  readonly id: string;
  /** The job that the allocation must belong to; default: any. */
  readonly jobId?: string;
  readonly task: string;
  readonly hasTerminal: boolean;
}

const EXEC = allocationPermission('alloc-exec');
const NODE_EXEC = allocationPermission('alloc-node-exec');
const EXEC_RULE = checkedLater(
  EXEC,
  NODE_EXEC.labeled((check) => `${check} for tasks that see the files of the node`),
);

const TASK = {
  task: { ...TEXT, isRequired: true },
  tty: { ...FLAG, description: 'Whether to allocate a pseudo-terminal.' },
};

/** `/v1/client/allocation/:id/exec` and `/v1/job/:id/action`: executes commands in running tasks, over a WebSocket. */
export class CommandRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: CommandRoutesDeps;

  constructor(deps: CommandRoutesDeps) {
    this.#deps = deps;
    const common = {
      methods: ['GET'],
      commonParameters: true,
      mutates: true,
      webSocket: true,
      acl: EXEC_RULE,
      answeredBy: { kind: 'allocation', id: ({ id }: ExecTarget): string => id },
    } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/client/allocation/:id/exec',
        cors: true,
        summary: 'Execute a command in a task.',
        describes: {
          query: {
            command: { ...TEXT, description: 'The program and its arguments as a JSON list.', isRequired: true },
            ...TASK,
          },
          body: COMMAND_INPUT,
          reply: COMMAND_OUTPUT,
        },
        parameters: (query, path) => ({ ...execTarget(query, path['id'] ?? ''), command: commandOf(query) }),
        handle: (request) => this.#run(request, () => request.parameters.command),
      }),
      defineRoute({
        ...common,
        path: '/v1/job/:id+/action',
        summary: 'Run an action of a job in one of its tasks.',
        describes: {
          query: { allocID: { ...TEXT, isRequired: true }, action: { ...TEXT, isRequired: true }, ...TASK },
          body: COMMAND_INPUT,
          reply: COMMAND_OUTPUT,
        },
        parameters: (query: Query, path: PathParameters) => ({
          ...execTarget(query, query.get('allocID')),
          action: query.get('action'),
          jobId: path['id'] ?? '',
        }),
        handle: (request) => this.#run(request, (task) => actionOf(task, request.parameters.action)),
      }),
    ];
  }

  async #run(request: ApiRequest<ExecTarget>, commandFor: (task: Task) => readonly string[]): Promise<Reply> {
    const client = this.#deps.client();
    const { hasTerminal, jobId, task: name } = request.parameters;
    const { id, namespace, jobId: ownJobId } = await requireAllocation(client, request, EXEC);
    if (this.#deps.isDisabled === true) throw agentError('REMOTE_EXEC_DISABLED');
    if (jobId !== undefined && jobId !== ownJobId) {
      throw agentError('COMMAND_INVALID', `job ${jobId} does not have allocation ${id}`);
    }
    const task = client.task(id, name);
    if (!task.hasOwnFiles) await NODE_EXEC.authorize(request, namespace);
    // Browsers and scripts that forget the upgrade would wait forever.
    if (request.header('upgrade') !== 'websocket') throw apiError('WEB_SOCKET_MISSING');
    const command = commandFor(task.definition);
    this.#deps.logger.info('command session started', {
      caller: callerLabel(await request.caller()),
      alloc_id: id,
      task: name,
      command: command.join(' '),
    });
    const running = await task.execute({ command, hasTerminal }).catch((error: unknown) => {
      throw execError(error, task);
    });
    return stream('application/json', (sink, options) =>
      new CommandSession(running, sink).run(request.bodyStream({ maxBytes: Number.POSITIVE_INFINITY }), options),
    );
  }
}

function execError(error: unknown, { definition, state }: HostedTask): Error {
  if (!isSteppeError(error, 'CLIENT_TASK_NOT_RUNNING')) return agentError('COMMAND_INVALID', errorMessage(error));
  const problem = state.state === 'pending' ? 'not started yet' : 'is not running';
  return agentError('COMMAND_INVALID', `task ${goQuote(definition.name)} ${problem}.`);
}

const execTarget = (query: Query, id: string): ExecTarget => ({
  id: id.toLowerCase(),
  task: query.get('task'),
  hasTerminal: query.get('tty') === 'true',
});

/** @throws COMMAND_INVALID */
function commandOf(query: Query): readonly string[] {
  let command: unknown;
  try {
    command = JSON.parse(query.get('command'));
  } catch (error) {
    throw agentError('COMMAND_INVALID', `failed to marshal command into json: ${errorMessage(error)}`);
  }
  if (Array.isArray(command) && command.every((word) => typeof word === 'string') && command.length > 0) return command;
  throw agentError('COMMAND_INVALID', 'command is not present');
}

function actionOf({ actions, name }: Task, action: string): readonly string[] {
  const found = actions.find((each) => each.name === action);
  if (found === undefined) throw agentError('COMMAND_INVALID', `action ${action} not found in task ${name}`);
  return [found.command, ...found.args];
}
