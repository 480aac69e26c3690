import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import type { ServerResponse } from 'node:http';
import { serveEngine, type EngineServer, type ReceivedCall } from './engine-server.js';

const CREATE_REQUEST = lenient.object({ Tty: lenient.flag, Labels: lenient.map(lenient.text) });

/** A response to send instead of the usual one. */
export interface PlannedAnswer {
  /** `undefined`: the engine never answers. */
  readonly status: number | undefined;
  /** A list is sent as a stream of lines. */
  readonly answer?: unknown;
}

interface FakeContainer {
  readonly id: string;
  readonly name: string;
  readonly body: unknown;
  status: 'created' | 'running' | 'exited';
  exitCode: number;
  readonly waiting: ServerResponse[];
  readonly following: ServerResponse[];
  /** Output with headers and times. */
  readonly output: Buffer[];
}

const IMAGE_ID = 'sha256:1a2b3c';

/** Simulates an engine: containers run until they are stopped or the test ends them. */
export class FakeEngine {
  readonly calls: ReceivedCall[] = [];
  readonly containers = new Map<string, FakeContainer>();
  /** Responses by call; each is sent once, and the last one repeats. */
  readonly planned = new Map<string, PlannedAnswer[]>();
  /** Exit code of containers that are stopped. */
  stopCode = 143;
  oomKilled = false;
  /** When the containers were created, Unix milliseconds. */
  createdMs = 0;
  isPodman = false;
  /** Whether the engine pretends to have an image under every name. A pull sets it to true. */
  hasImages = true;
  /** Addresses of containers by network. */
  networks: Readonly<Record<string, { readonly IPAddress: string }>> = { podman: { IPAddress: '10.88.0.5' } };
  #server: EngineServer | undefined;
  #created = 0;

  get endpoint(): string {
    return this.#server?.endpoint ?? '';
  }

  get names(): readonly string[] {
    return this.calls.map(({ call }) => call);
  }

  async start(): Promise<this> {
    this.#server = await serveEngine((call) => this.#handle(call));
    return this;
  }

  async stop(): Promise<void> {
    await this.#server?.close();
  }

  /** Cuts all connections, as an engine that restarts does. */
  disconnect(): void {
    for (const { answer } of this.calls) answer.destroy();
    for (const container of this.containers.values()) {
      container.waiting.length = 0;
      container.following.length = 0;
    }
  }

  /** Plans the answer to a call. Without a status, the engine never answers. */
  plan(call: string, ...answers: readonly PlannedAnswer[]): void {
    this.planned.set(call, [...(this.planned.get(call) ?? []), ...answers]);
  }

  /** Ends a container by id, as if its program had ended. */
  end(id: string, exitCode: number): void {
    const container = this.containers.get(id);
    if (container?.status !== 'running') return;
    container.status = 'exited';
    container.exitCode = exitCode;
    for (const answer of container.waiting.splice(0)) reply(answer, 200, { StatusCode: exitCode });
    for (const answer of container.following.splice(0)) answer.end();
  }

  /** Writes a line of output. @param time - as the engine received it */
  print(id: string, stream: 'stdout' | 'stderr', text: string, time = '2026-12-18T05:00:00Z'): void {
    const content = Buffer.from(`${time} ${text}`);
    const header = Buffer.alloc(8);
    header[0] = stream === 'stdout' ? 1 : 2;
    header.writeUInt32BE(content.length, 4);
    const container = this.containers.get(id);
    const frame = decodeValue(CREATE_REQUEST, container?.body).Tty ? content : Buffer.concat([header, content]);
    container?.output.push(frame);
    for (const answer of container?.following ?? []) answer.write(frame);
  }

  #handle(received: ReceivedCall): void {
    const { call, answer } = received;
    if (call === 'GET /_ping') {
      answer.setHeader('api-version', '1.41');
      if (this.isPodman) answer.setHeader('libpod-api-version', '4.3.1');
      answer.end('OK');
      return;
    }
    this.calls.push(received);
    const plans = this.planned.get(call) ?? [];
    const [planned] = plans;
    if (plans.length > 1) plans.shift();
    if (planned !== undefined) {
      if (planned.status !== undefined && (planned.status >= 400 || planned.answer !== undefined)) {
        reply(answer, planned.status, planned.answer);
        return;
      }
      if (planned.status === undefined) return;
    }
    this.#answer(received);
  }

  #answer({ call, body, answer }: ReceivedCall): void {
    const [, method = '', path = '', query = ''] = /^(\w+) ([^?]*)\??(.*)$/.exec(call) ?? [];
    const parameters = new URLSearchParams(query);
    const [, kind = '', id = '', action = ''] = path.split('/');
    if (kind === 'images') {
      this.hasImages ||= method === 'POST';
      reply(answer, this.hasImages ? 200 : 404, method === 'GET' ? { Id: IMAGE_ID } : undefined);
    } else if (path === '/containers/create') {
      const name = parameters.get('name') ?? '';
      if ([...this.containers.values()].some((container) => container.name === name)) {
        reply(answer, 409, { message: `Conflict. The container name "/${name}" is already in use` });
        return;
      }
      this.#created += 1;
      const container = `container${this.#created}`;
      this.containers.set(container, newContainer(container, name, body));
      reply(answer, 201, { Id: container });
    } else if (path === '/containers/json') {
      const running = [...this.containers.values()].filter(({ status }) => status === 'running');
      reply(
        answer,
        200,
        running.map(({ id: Id, name, body: request }) => ({
          Id,
          Names: [`/${name}`],
          Labels: decodeValue(CREATE_REQUEST, request).Labels,
          Created: this.createdMs / 1_000,
        })),
      );
    } else if (kind === 'containers') {
      this.#answerForContainer(id, { method, action, parameters, answer });
    } else if (path === '/info') {
      reply(answer, 200, { CgroupVersion: '1', OSType: 'linux', Runtimes: { runc: {}, crun: {} } });
    } else if (path === '/version') {
      reply(answer, 200, { Version: '4.3.1' });
    } else {
      reply(answer, 200, []);
    }
  }

  #answerForContainer(
    id: string,
    {
      method,
      action,
      parameters,
      answer,
    }: {
      readonly method: string;
      readonly action: string;
      readonly parameters: URLSearchParams;
      readonly answer: ServerResponse;
    },
  ): void {
    const container = this.containers.get(id) ?? [...this.containers.values()].find(({ name }) => name === id);
    if (container === undefined) {
      reply(answer, 404, { message: `no container with name or ID "${id}" found: no such container` });
      return;
    }
    const isRunning = container.status === 'running';
    switch (action) {
      case 'start':
        container.status = 'running';
        reply(answer, isRunning ? 304 : 204);
        return;
      case 'json':
        reply(answer, 200, this.#stateOf(container));
        return;
      case 'wait':
        if (isRunning) container.waiting.push(answer);
        else reply(answer, 200, { StatusCode: container.exitCode });
        return;
      case 'logs':
        answer.writeHead(200);
        for (const frame of container.output) answer.write(frame);
        if (isRunning && parameters.get('follow') === '1') {
          answer.flushHeaders();
          container.following.push(answer);
        } else answer.end();
        return;
      case 'stop':
        this.end(container.id, this.stopCode);
        reply(answer, isRunning ? 204 : 304);
        return;
      case 'kill':
        reply(answer, isRunning ? 204 : 409);
        return;
      default:
        if (method === 'DELETE') {
          this.end(container.id, 137);
          this.containers.delete(container.id);
        }
        reply(answer, 204);
    }
  }

  #stateOf({ id, status, exitCode }: FakeContainer): object {
    const isRunning = status === 'running';
    return {
      Id: id,
      Image: IMAGE_ID,
      State: {
        Status: status,
        Running: isRunning,
        ExitCode: exitCode,
        OOMKilled: this.oomKilled,
        Pid: isRunning ? 4_711 : 0,
      },
      NetworkSettings: { Networks: this.networks },
    };
  }
}

const newContainer = (id: string, name: string, body: unknown): FakeContainer => ({
  id,
  name,
  body,
  status: 'created',
  exitCode: 0,
  waiting: [],
  following: [],
  output: [],
});

function reply(answer: ServerResponse, status: number, content?: unknown): void {
  const lines = Array.isArray(content) && status === 200 && content.some((line: unknown) => isReport(line));
  const text =
    lines && Array.isArray(content)
      ? content.map((line: unknown) => JSON.stringify(line)).join('\n')
      : JSON.stringify(content);
  answer.writeHead(status, { 'content-type': 'application/json' });
  answer.end(text);
}

/** Reports of a pull are sent as lines. */
const isReport = (line: unknown): boolean =>
  typeof line === 'object' && line !== null && ('status' in line || 'error' in line);
