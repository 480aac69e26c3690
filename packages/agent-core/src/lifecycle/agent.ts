import type { ClientRuntime } from '@steppe/client';
import type { RequestHandler, UpgradeHandler } from '@steppe/http';
import type { RouteTable } from '@steppe/http/internal';
import type { LogHub } from '@steppe/log-stream';
import type { Lifecycle, Logger, Startable } from '@steppe/runtime';
import { abortable } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Express, RequestHandler as Middleware } from 'express';
import type { HttpApi } from '../api/http-api.js';
import type { ShutdownDrain } from '../client/shutdown-drain.js';
import type { AgentIdentity } from '../identity/agent-identity.js';
import type { Reloadable, Reloader } from '../reload/reloader.js';
import type { FatalErrors } from './fatal-errors.js';
import type { LocalMember } from './local-member.js';
import type { LogOutput } from './log-output.js';
import type { UncaughtFailures } from './uncaught-failures.js';

export interface AgentDeps {
  readonly identity: AgentIdentity;
  readonly lifecycle: Lifecycle;
  readonly api: HttpApi;
  readonly reloader: Reloader;
  readonly reloadables: readonly Reloadable[];
  readonly output: LogOutput;
  readonly hub: LogHub;
  /** The component that starts and stops the log. It is not part of the lifecycle. */
  readonly log: Startable | undefined;
  readonly fatal: FatalErrors;
  readonly uncaught: UncaughtFailures;
  /** `undefined` without the server role. */
  readonly membership: LocalMember | undefined;
  /** `undefined` without the client role or without `drain_on_shutdown`. */
  readonly shutdownDrain?: Pick<ShutdownDrain, 'run' | 'timeoutMs'> | undefined;
  /** `undefined` without the client role. */
  readonly client?: Pick<ClientRuntime, 'stopTasks'> | undefined;
  /** `undefined` without the client role. */
  readonly restartAnnouncer?: { announce(): Promise<void> } | undefined;
  /** Asked before the start only, so that an agent with an expired certificate can still stop its tasks. */
  readonly tls?: { assertUsable(): void };
  /** Applies `close_ports` before anything listens. */
  readonly closedPorts?: { restore(): Promise<void> | undefined };
  /** Runs `@preDestroy` and `onDeactivation`. Never rejects, and may be repeated. */
  readonly deactivate?: () => Promise<void>;
  readonly logger: Logger;
}

const falseIfAborted = (work: Promise<boolean>, signal: AbortSignal | undefined): Promise<boolean> =>
  abortable(work, signal).catch((error: unknown) => {
    if (signal?.aborted !== true) throw error;
    return false;
  });

/** A composed agent that is ready to start. It can be started and stopped once. */
export class Agent {
  readonly #deps: AgentDeps;
  readonly #stopping = new AbortController();
  #drained: Promise<boolean> | undefined;

  constructor(deps: AgentDeps) {
    this.#deps = deps;
    deps.output.attach(deps.hub);
    deps.reloader.attach(deps.reloadables);
  }

  get identity(): AgentIdentity {
    return this.#deps.identity;
  }

  /** Bound addresses of the HTTP API; empty before start, and if the agent opens none. */
  get httpAddresses(): readonly { readonly host: string; readonly port: number }[] {
    return this.#deps.api.addresses;
  }

  /**
   * The Express application, with the API, the console and `/debug/pprof` mounted on it. What is added to it comes after
   * them; middleware that must see their requests is an `ExpressContribution`. The worker app builds it on first use.
   */
  get app(): Express {
    return this.#deps.api.app;
  }

  /**
   * Serves the HTTP API in another application's server: `app.use('/cluster', agent.requestHandler)` in Express, or
   * `createServer(agent.requestHandler)`. Responds with 503 before the start and after the stop.
   */
  get requestHandler(): RequestHandler {
    return this.#deps.api.mounted.handler;
  }

  /**
   * The same for servers that leave the path of the API in the URL of the request, such as Fastify.
   * @param path - such as `/cluster`
   */
  requestHandlerAt(path: string): RequestHandler {
    return this.#deps.api.mounted.handlerAt(path);
  }

  /**
   * Serves the WebSockets of the API, such as those of `alloc exec`, in another application's server:
   * `server.on('upgrade', agent.upgradeHandlerAt('/cluster'))`. The handler returns whether a request was for the
   * API. It leaves other upgrades to other listeners; if there are none, the server answers them as ordinary requests.
   * @param path - where the API is mounted; default: at the root
   * @param app - an Express app or middleware that gets each handshake first, and can refuse it; default: the server's
   * listeners for requests, with all their middleware
   */
  upgradeHandlerAt(path = '', app?: Middleware): UpgradeHandler {
    return this.#deps.api.upgrades.handlerAt(path, app);
  }

  /** The routes of the HTTP API, as data. */
  get routes(): RouteTable['routes'] {
    return this.#deps.api.table.routes;
  }

  /** Resolves when the API accepts requests. On failure, everything that was started is stopped again. */
  async start(): Promise<void> {
    try {
      this.#deps.tls?.assertUsable();
      const restored = this.#deps.closedPorts?.restore();
      if (restored !== undefined) await restored;
      await this.#deps.lifecycle.start();
    } catch (error) {
      await this.#close();
      throw error;
    }
    this.#deps.logger.info('agent started', { node: this.identity.nodeName });
  }

  /** Stops without leaving the gossip pool, so that other agents consider this one failed. Never rejects. */
  async stop(): Promise<void> {
    this.#deps.logger.info('stopping');
    this.#stopping.abort(new Error('the agent is stopping'));
    await this.#deps.lifecycle.stop();
    await this.#close();
  }

  /** The longest time that {@link drain} takes, milliseconds; 0 without `drain_on_shutdown`. */
  get drainTimeoutMs(): number {
    return this.#deps.shutdownDrain?.timeoutMs ?? 0;
  }

  /**
   * Drains the node as configured in `drain_on_shutdown`, at most once. Never rejects.
   * @returns false if the drain failed or did not finish in time
   */
  drain(): Promise<boolean> {
    return (this.#drained ??= this.#deps.shutdownDrain?.run(this.#stopping) ?? Promise.resolve(true));
  }

  /**
   * Asks the servers to wait for this node, because its agent will be started again at once. Call it before
   * {@link stop}. Never rejects.
   */
  async announceRestart(): Promise<void> {
    await this.#deps.restartAnnouncer?.announce();
  }

  /**
   * Stops all tasks for a shutdown of the machine; the next agent starts them again. Call {@link stop} or {@link leave}
   * afterwards. On an agent that has not been started, this stops the tasks of an earlier one. Never rejects.
   * @returns whether all of them stopped in time
   */
  async stopTasks(): Promise<boolean> {
    try {
      return (await this.#deps.client?.stopTasks()) ?? true;
    } catch (error) {
      this.#deps.logger.error('failed to stop the tasks', { error: errorMessage(error) });
      return false;
    }
  }

  /**
   * Drains the node if `drain_on_shutdown` is set, leaves the gossip pool, then stops. Never rejects.
   * @param options - `signal`: when it aborts, the agent stops waiting for the drain and the leave
   * @returns whether the node was drained and the agent had left before that
   */
  async leave({ signal }: { readonly signal?: AbortSignal } = {}): Promise<boolean> {
    const { membership, logger } = this.#deps;
    const isDrained = await falseIfAborted(this.drain(), signal);
    logger.info('leaving the cluster');
    const left = membership?.leave().catch((error: unknown) => {
      logger.error('failed to leave the gossip pool', { error: errorMessage(error) });
    });
    const isOnTime = await falseIfAborted(
      Promise.resolve(left).then(() => true),
      signal,
    );
    await this.stop();
    return isDrained && isOnTime;
  }

  /** Calls back on a fatal error, after which the agent should be stopped. */
  onFatal(listener: (error: Error) => void): void {
    this.#deps.fatal.onReport(listener);
  }

  /**
   * Logs an uncaught exception or rejection that the process reports.
   * @param kind - `uncaughtException` or `unhandledRejection`
   */
  reportUncaught(error: unknown, kind: string): void {
    this.#deps.uncaught.report(error, kind);
  }

  /** Does the same as SIGHUP and `PUT /v1/agent/reload`. */
  reload(): Promise<void> {
    return this.#deps.reloader.reload();
  }

  /** The log closes last, so that it gets the errors of deactivations. */
  async #close(): Promise<void> {
    await this.#deps.deactivate?.();
    const { log, output } = this.#deps;
    await output.close(async () => log?.stop({ signal: new AbortController().signal }));
  }
}
