import type {
  AllocationHook,
  AllocHookContext,
  AttachedHook,
  TaskApi,
  TaskHook,
  TaskHookContext,
  Variables,
} from '@steppe/client';
import { HOOK_ORDER, TASK_EVENTS } from '@steppe/client/internal';
import { errorMessage } from '@steppe/values';
import { ApiSocket, type ApiSocketDeps } from './api-socket.js';
import { CONNECTION_LIMITS, REQUEST_LIMITS, SocketShares } from './socket-shares.js';

/** Lets tasks reach the HTTP API at `secrets/api.sock`, wherever the agent listens. */
export class ApiSocketHook implements AllocationHook {
  readonly name = 'api';
  readonly onlyDeclaredTokens: boolean = true;
  readonly order = HOOK_ORDER.taskApi;
  readonly #api: TaskApi;
  readonly #connections = new SocketShares(CONNECTION_LIMITS);
  readonly #requests = new SocketShares(REQUEST_LIMITS);

  constructor(api: TaskApi) {
    this.#api = api;
  }

  attach(allocation: AllocHookContext): AttachedHook {
    const { namespace, id, parentId } = allocation.current().job;
    // Dispatching or launching a job many times must not multiply its share.
    const job = `${namespace}/${parentId || id}`;
    const deps: ApiSocketDeps = {
      api: this.#api,
      takeConnection: () => this.#connections.take(job),
      takeRequest: () => this.#requests.take(job),
    };
    return { forTask: (task) => new TaskSocket(task, deps) };
  }
}

class TaskSocket implements TaskHook {
  readonly #task: TaskHookContext;
  readonly #deps: ApiSocketDeps;
  #socket: ApiSocket | undefined;

  constructor(task: TaskHookContext, deps: ApiSocketDeps) {
    this.#task = task;
    this.#deps = deps;
  }

  async prepare(): Promise<Variables | undefined> {
    try {
      this.#socket ??= await ApiSocket.open(this.#task.folders().secrets, this.#deps);
    } catch (error) {
      // Few tasks need the socket, so a failure does not fail the task.
      this.#task.note(TASK_EVENTS.hookFailed('api', errorMessage(error)));
    }
    return undefined;
  }

  resume(): Promise<Variables | undefined> {
    return this.prepare();
  }

  release(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }
}
