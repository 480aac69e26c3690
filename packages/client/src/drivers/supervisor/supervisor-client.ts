import { sleep, type Clock } from '@steppe/runtime';
import { jsonLine, jsonLines, makePrivateFolder, SocketFolder, spawnHelper } from '@steppe/runtime/internal';
import { connect, type Socket } from 'node:net';
import type { TaskExit } from '../task-driver.js';
import type {
  RunRecord,
  SupervisedCommand,
  SupervisorResponse,
  SupervisorReply,
  SupervisorRequest,
} from './supervised-command.js';
import { SOCKET_NAME } from './supervisor-socket.js';
import { TOOL_PATH } from '../../host/system-tools.js';

export interface SupervisorDeps {
  readonly clock: Clock;
  /** Returns the path of the supervisor program. */
  readonly program: () => string;
}

type Request =
  | { readonly kind: 'start'; readonly command: SupervisedCommand }
  | { readonly kind: 'exit'; readonly notes: string; readonly run: string };

interface Pending {
  readonly request: SupervisorRequest;
  readonly resolve: (answer: SupervisorResponse) => void;
}

const MAX_LAUNCHES = 3;
const RETRY_MS = 1_000;
/** Enough memory for the output of thousands of tasks, but little when idle. */
const SUPERVISOR_FLAGS = ['--max-old-space-size=256', '--max-semi-space-size=1'];

/** Pending launches by directory. All drivers share them, because supervisors that start together can both listen. */
const pendingLaunches = new Map<string, Promise<string>>();

/** The supervisors that an agent uses: one per allocation directory. */
export class Supervisors {
  readonly #deps: SupervisorDeps;
  readonly #clients = new Map<string, SupervisorClient>();

  constructor(deps: SupervisorDeps) {
    this.#deps = deps;
  }

  get clock(): Clock {
    return this.#deps.clock;
  }

  /** @param directory - the supervisor's directory */
  at(directory: string): SupervisorClient {
    const known = this.#clients.get(directory);
    if (known !== undefined) return known;
    const client = new SupervisorClient(directory, this.#deps);
    this.#clients.set(directory, client);
    return client;
  }
}

/**
 * Client for the supervisor of a directory; starts one if there is none. If the supervisor dies, pending requests are
 * sent to the next one. All requests are idempotent.
 */
export class SupervisorClient {
  readonly #directory: string;
  readonly #deps: SupervisorDeps;
  readonly #sockets: SocketFolder;
  readonly #pending = new Map<number, Pending>();
  #connection: Promise<Socket> | undefined;
  #ids = 0;

  constructor(directory: string, deps: SupervisorDeps) {
    this.#directory = directory;
    this.#deps = deps;
    this.#sockets = new SocketFolder(directory);
  }

  /** @throws an `Error` with the reason why the command cannot be started */
  async start(command: SupervisedCommand): Promise<RunRecord> {
    const answer = await this.#request({ kind: 'start', command });
    if (answer.kind === 'started') return answer.record;
    throw new Error(answer.kind === 'failed' ? answer.message : 'unexpected response from the task supervisor');
  }

  /** Resolves when the run has ended. */
  async exit(notes: string, run: string): Promise<TaskExit> {
    const answer = await this.#request({ kind: 'exit', notes, run });
    if (answer.kind === 'ended') return answer.exit;
    const reason = answer.kind === 'failed' ? answer.message : 'unexpected response from the task supervisor';
    return { exitCode: -1, signal: 0, oomKilled: false, reason };
  }

  #request(question: Request): Promise<SupervisorResponse> {
    this.#ids += 1;
    const request = { id: this.#ids, ...question };
    return new Promise((resolve) => {
      this.#pending.set(request.id, { request, resolve });
      void this.#send(request);
    });
  }

  async #send(request: SupervisorRequest): Promise<void> {
    try {
      const socket = await this.#ensureConnected();
      // Waiting for an exit status must not keep this process alive.
      if (request.kind === 'start') socket.ref();
      socket.write(jsonLine(request));
    } catch (error) {
      if (request.kind === 'start') this.#answer({ id: request.id, kind: 'failed', message: (error as Error).message });
      else {
        await sleep(this.#deps.clock, RETRY_MS);
        if (this.#pending.has(request.id)) void this.#send(request);
      }
    }
  }

  #answer({ id, ...answer }: SupervisorReply): void {
    this.#pending.get(id)?.resolve(answer);
    this.#pending.delete(id);
  }

  #ensureConnected(): Promise<Socket> {
    this.#connection ??= this.#connect().catch((error: unknown) => {
      this.#connection = undefined;
      throw error;
    });
    return this.#connection;
  }

  async #connect(): Promise<Socket> {
    makePrivateFolder(this.#directory);
    let problem = '';
    for (let launches = 0; ; launches += 1) {
      const socket = await tryConnect(this.#sockets.pathOf(SOCKET_NAME));
      if (socket !== undefined) return this.#use(socket);
      if (launches === MAX_LAUNCHES) throw new Error(`failed to start the task supervisor: ${problem}`);
      problem = await this.#launchOnce();
    }
  }

  #use(socket: Socket): Socket {
    socket.unref();
    socket.on(
      'data',
      jsonLines((reply) => {
        this.#answer(reply as SupervisorReply);
        if (![...this.#pending.values()].some(({ request }) => request.kind === 'start')) socket.unref();
      }),
    );
    socket.once('close', () => {
      this.#connection = undefined;
      for (const { request } of this.#pending.values()) void this.#send(request);
    });
    return socket;
  }

  #launchOnce(): Promise<string> {
    const directory = this.#directory;
    const launch = pendingLaunches.get(directory) ?? this.#launch().finally(() => pendingLaunches.delete(directory));
    pendingLaunches.set(directory, launch);
    return launch;
  }

  /**
   * Starts a supervisor. Resolves when it is listening or has exited. @returns the problem to report if connecting
   * still fails
   */
  #launch(): Promise<string> {
    const supervisor = spawnHelper({
      title: 'steppe-task-supervisor',
      nodeFlags: SUPERVISOR_FLAGS,
      program: this.#deps.program(),
      directory: this.#directory,
      env: { PATH: TOOL_PATH },
    });
    return new Promise((resolve) => {
      supervisor.once('error', (error) => resolve(error.message));
      supervisor.once('exit', (code) => resolve(`it exited with code ${code}`));
      supervisor.stdout.once('data', () => {
        supervisor.stdout.destroy();
        supervisor.unref();
        resolve('it is not listening');
      });
    });
  }
}

const tryConnect = (path: string): Promise<Socket | undefined> =>
  new Promise((resolve) => {
    const socket = connect(path, () => resolve(socket));
    socket.on('error', () => resolve(undefined));
  });
