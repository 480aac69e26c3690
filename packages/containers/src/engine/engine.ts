import type { ContainerReadings, TaskCommand } from '@steppe/client';
import { decodeValue } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import type { Duplex, Readable } from 'node:stream';
import * as v from 'valibot';
import { containersError, engineStatus, isUnanswered } from '../errors.js';
import type { EngineCall, EngineClient } from './engine-client.js';
import {
  CONTAINER,
  CONTAINER_PORTS,
  CONTAINERS,
  EXEC_INSTANCE,
  IDENTIFIED,
  IMAGE_REPORT,
  IMAGE_USER,
  INFO,
  NETWORKS,
  PODMAN_INFO,
  STATS,
  VERSION,
  type EngineInfo,
  type EngineNetworks,
  type EngineVersion,
  type ImageReport,
  type PodmanInfo,
} from './engine-replies.js';
import { readJsonLines } from './lines.js';

/** State of a container. */
export interface Container {
  readonly id: string;
  /** `created`, `running`, `exited` … */
  readonly status: string;
  readonly isRunning: boolean;
  /** Host pid of its main process; 0 unless it is running. */
  readonly pid: number;
  readonly exitCode: number;
  readonly oomKilled: boolean;
  readonly imageId: string;
  /** Addresses by network. */
  readonly networks: Readonly<Record<string, { readonly ipv4: string; readonly ipv6: string }>>;
}

/** A container in a list. */
export interface ListedContainer {
  readonly id: string;
  readonly names: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
  /** Unix milliseconds. */
  readonly createdMs: number;
  readonly imageId: string;
}

/** A reading of a container's resource usage. */
export interface ContainerStats {
  /** Nanoseconds since the start. */
  readonly totalNs: number;
  readonly kernelNs: number;
  readonly userNs: number;
  readonly memoryBytes: number;
  readonly readings: ContainerReadings;
}

export interface PullRequest {
  readonly repository: string;
  /** Tag or digest. */
  readonly tag: string;
  /** Content of the `X-Registry-Auth` header; empty without credentials. */
  readonly auth: string;
  readonly platform?: string | undefined;
  readonly signal: AbortSignal;
  /** Called with each progress report. */
  readonly onProgress: (report: ImageReport) => void;
}

export interface LogRequest {
  /** Unix seconds. */
  readonly since: string;
  /** Unix seconds. Default: the end of the log. */
  readonly until?: string;
  /** Whether the stream lasts until the container ends. */
  readonly follow: boolean;
  readonly hasTerminal: boolean;
  readonly signal: AbortSignal;
}

export interface LogResponse {
  readonly body: Readable;
  readonly hasFrames: boolean;
  readonly isOfPodman: boolean;
}

interface TimeLimit {
  readonly timeoutMs: number;
}

const MAX_REPEATS = 5;
const FIRST_REPEAT_MS = 100;
/** Podman fails to inspect a container whose process exits at that moment. */
const INSPECT_RETRY = {
  backoff: { baseMs: FIRST_REPEAT_MS, maxMs: FIRST_REPEAT_MS },
  maxAttempts: 3,
  isRetryable: (error: unknown): boolean => engineStatus(error) === 500,
};
const STOP_EXTRA_MS = 5 * 60_000;

/** The calls of a container engine that the drivers use. All reject with the `ENGINE_…` errors. */
export class Engine {
  readonly #client: EngineClient;
  readonly #clock: Clock;

  constructor(client: EngineClient, { clock }: { readonly clock: Clock }) {
    this.#client = client;
    this.#clock = clock;
  }

  /** The address that calls go to, for messages. @throws ENGINE_ENDPOINT_INVALID */
  get address(): string {
    return this.#client.address;
  }

  /** Resolves if the engine responds in time. */
  async ping(limit: TimeLimit): Promise<void> {
    await this.#client.ping(limit);
  }

  /** Whether the server named a version of Docker's API when it was pinged. */
  async namesApi(): Promise<boolean> {
    return (await this.#client.detectDialect()).version !== '';
  }

  version(limit: TimeLimit): Promise<EngineVersion | undefined> {
    return this.#read(VERSION, { path: '/version', ...limit });
  }

  info(limit: TimeLimit): Promise<EngineInfo | undefined> {
    return this.#read(INFO, { path: '/info', ...limit });
  }

  /** What Podman says about itself in its own API. */
  fetchPodmanInfo(limit: TimeLimit): Promise<PodmanInfo | undefined> {
    return this.#read(PODMAN_INFO, { path: '/libpod/info', ...limit });
  }

  networks(limit: TimeLimit): Promise<EngineNetworks | undefined> {
    return this.#read(NETWORKS, { path: '/networks', ...limit });
  }

  /** `undefined` if there is none of that name. */
  async network(name: string): Promise<unknown> {
    return this.#callUnlessMissing(() => this.#client.json({ path: `/networks/${encodeURIComponent(name)}` }));
  }

  async createNetwork(body: object): Promise<void> {
    await this.#client.json({ method: 'POST', path: '/networks/create', body });
  }

  /** @returns the new container's id */
  async create(name: string, body: object): Promise<string> {
    const answer = await this.#retry(() =>
      this.#client.json({ method: 'POST', path: '/containers/create', query: { name }, body }),
    );
    return decodeValue(IDENTIFIED, answer).Id;
  }

  /** Does nothing if the container runs already. */
  async start(id: string): Promise<void> {
    try {
      await this.#retry(() => this.#client.json({ method: 'POST', path: `/containers/${id}/start` }));
    } catch (error) {
      if (engineStatus(error) !== 409) throw error;
    }
  }

  /** @param id - id or name. @returns `undefined` if there is no such container */
  async inspect(id: string): Promise<Container | undefined> {
    const read = () => this.#read(CONTAINER, { path: `/containers/${encodeURIComponent(id)}/json` });
    const answer = await this.#callUnlessMissing(() => retry({ clock: this.#clock, ...INSPECT_RETRY }, read));
    return answer === undefined ? undefined : containerOf(answer);
  }

  /** The TCP ports of the node that the engine has bound for a container. */
  async publishedPorts(id: string): Promise<readonly number[]> {
    const answer = await this.#client.json({ path: `/containers/${id}/json` });
    const { HostConfig, NetworkSettings } = decodeValue(CONTAINER_PORTS, answer);
    // Engines bind nothing in these modes, whatever they list.
    if (/^(?:host$|none$|container:|ns:)/.test(HostConfig.NetworkMode)) return [];
    return Object.entries(NetworkSettings.Ports)
      .filter(([port]) => port.endsWith('/tcp'))
      .flatMap(([, bindings]) => bindings.map(({ HostPort }) => Number(HostPort)));
  }

  /** Lists running containers, or all of them. */
  async containers({ all = false } = {}): Promise<readonly ListedContainer[]> {
    const answer = await this.#client.json({ path: '/containers/json', query: { all: all ? '1' : undefined } });
    return decodeValue(CONTAINERS, answer).map(({ Id, Names, Labels, Created, ImageID }) => ({
      id: Id,
      names: Names.map((name) => name.replace(/^\//, '')),
      labels: Labels,
      createdMs: Created * 1_000,
      imageId: ImageID,
    }));
  }

  /** Resolves when the container has exited. */
  async wait(id: string, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const query = { condition: 'not-running' };
    const path = `/containers/${id}/wait`;
    await this.#client.json({ method: 'POST', path, query, timeoutMs: Number.POSITIVE_INFINITY, signal });
  }

  /** Sends the image's stop signal, and kills the container after the timeout. Resolves when it has exited. */
  async stop(id: string, timeoutMs: number): Promise<void> {
    const query = { t: `${Math.ceil(timeoutMs / 1_000)}` };
    await this.#callUnlessMissing(() =>
      this.#client.json({
        method: 'POST',
        path: `/containers/${id}/stop`,
        query,
        timeoutMs: timeoutMs + STOP_EXTRA_MS,
      }),
    );
  }

  async kill(id: string, signal: string): Promise<void> {
    await this.#client.json({ method: 'POST', path: `/containers/${id}/kill`, query: { signal } });
  }

  /** Sets the processor cores that a container may use, such as `0-3`. Does nothing if there is no such container. */
  async setCores(id: string, cores: string): Promise<void> {
    const set = (path: string, body: object) =>
      this.#callUnlessMissing(async () => {
        await this.#client.json({ method: 'POST', path, body });
        return true;
      });
    // Versions of Podman before 5 offer this only in their own API.
    const isSet = await set(`/containers/${id}/update`, { CpusetCpus: cores });
    if (isSet === undefined) await set(`/libpod/containers/${id}/update`, { cpu: { cpus: cores } });
  }

  /** Kills and removes a container with its anonymous volumes, if it exists. */
  async remove(id: string): Promise<void> {
    const query = { force: '1', v: '1' };
    await this.#callUnlessMissing(() =>
      this.#client.json({ method: 'DELETE', path: `/containers/${encodeURIComponent(id)}`, query }),
    );
  }

  /** Reads the output of a container, with a timestamp before each entry. */
  async logs(id: string, { since, until, follow, hasTerminal, signal }: LogRequest): Promise<LogResponse> {
    const query = { follow: follow ? '1' : '0', since, stderr: '1', stdout: '1', timestamps: '1', until };
    const open = (api: string) => this.#client.open({ path: `${api}/containers/${id}/logs`, query, signal });
    const { isPodman: isOfPodman } = await this.#client.detectDialect();
    // Podman ends an entry wherever the program pauses, which only the frames of its own API show.
    if (hasTerminal && isOfPodman) {
      try {
        return { body: await open('/libpod'), hasFrames: true, isOfPodman };
      } catch (error) {
        // A proxy may pass on only Docker's API.
        if (![403, 404].includes(engineStatus(error))) throw error;
      }
    }
    return { body: await open(''), hasFrames: !hasTerminal, isOfPodman };
  }

  async stats(id: string): Promise<ContainerStats> {
    const query = { stream: 'false', 'one-shot': 'true' };
    const answer = await this.#client.json({ path: `/containers/${id}/stats`, query });
    const { cpu_stats: cpu, memory_stats: memory } = decodeValue(STATS, answer);
    const { usage: usageBytes, stats } = memory;
    // Version 2 of cgroups has other names.
    const rssBytes = stats['rss'] ?? stats['anon'];
    return {
      totalNs: cpu.cpu_usage.total_usage,
      kernelNs: cpu.cpu_usage.usage_in_kernelmode,
      userNs: cpu.cpu_usage.usage_in_usermode,
      memoryBytes: rssBytes ?? usageBytes,
      readings: {
        usageBytes,
        maxUsageBytes: memory.max_usage || undefined,
        rssBytes,
        cacheBytes: stats['cache'] ?? stats['file'],
        swapBytes: stats['swap'],
        mappedFileBytes: stats['mapped_file'] ?? stats['file_mapped'],
        throttledPeriods: cpu.throttling_data.throttled_periods,
        throttledTimeNs: cpu.throttling_data.throttled_time,
      },
    };
  }

  /** Creates an exec instance in a running container. @returns its id */
  async createCommand(id: string, { command, hasTerminal }: TaskCommand): Promise<string> {
    const body = { AttachStdin: true, AttachStdout: true, AttachStderr: true, Tty: hasTerminal, Cmd: command };
    return decodeValue(IDENTIFIED, await this.#client.json({ method: 'POST', path: `/containers/${id}/exec`, body }))
      .Id;
  }

  /** Starts an exec instance. @returns its input and output */
  startCommand(commandId: string, { hasTerminal }: Pick<TaskCommand, 'hasTerminal'>): Promise<Duplex> {
    const body = { Detach: false, Tty: hasTerminal };
    return this.#client.connect({ method: 'POST', path: `/exec/${commandId}/start`, body });
  }

  async resizeCommand(commandId: string, { width, height }: { readonly width: number; readonly height: number }) {
    const query = { h: `${height}`, w: `${width}` };
    await this.#client.json({ method: 'POST', path: `/exec/${commandId}/resize`, query });
  }

  async command(
    commandId: string,
  ): Promise<{ readonly isRunning: boolean; readonly exitCode: number; readonly pid: number }> {
    const answer = await this.#client.json({ path: `/exec/${commandId}/json` });
    const { Running, ExitCode, Pid } = decodeValue(EXEC_INSTANCE, answer);
    return { isRunning: Running, exitCode: ExitCode, pid: Pid };
  }

  /** @returns the image's id; `undefined` if the engine does not have it */
  async image(name: string): Promise<string | undefined> {
    const answer = await this.#callUnlessMissing(() => this.requireImage(name));
    return answer === undefined ? undefined : answer;
  }

  /** @returns the image's id. Rejects if the engine does not have it. */
  async requireImage(name: string): Promise<string> {
    return decodeValue(IDENTIFIED, await this.#client.json({ path: `/images/${name}/json` })).Id;
  }

  /** @returns the user that the image names, possibly with a group, or an empty string if it names none */
  async imageUser(id: string): Promise<string> {
    return decodeValue(IMAGE_USER, await this.#client.json({ path: `/images/${id}/json` })).Config.User;
  }

  /** Resolves when the image has been pulled. */
  async pull({ repository, tag, auth, platform, signal, onProgress }: PullRequest): Promise<void> {
    const answer = await this.#client.open({
      method: 'POST',
      path: '/images/create',
      query: { fromImage: repository, tag, platform },
      headers: auth === '' ? {} : { 'x-registry-auth': auth },
      timeoutMs: Number.POSITIVE_INFINITY,
      signal,
    });
    const onError = (error: unknown): Error => this.#client.brokenOff(error);
    for await (const line of readJsonLines(answer, { signal, onError })) {
      const report = decodeValue(IMAGE_REPORT, line);
      const { error } = report;
      // The response status was sent before the error happened.
      if (error !== '') throw containersError({ code: 'ENGINE_REFUSED', status: 200 }, error);
      onProgress(report);
    }
  }

  /** Loads an image from an archive. @returns its name or id */
  async load(archive: Readable): Promise<string> {
    const answer = await this.#client.json({ method: 'POST', path: '/images/load', query: { quiet: '1' }, archive });
    const { error, stream } = decodeValue(IMAGE_REPORT, answer);
    if (error !== '') throw containersError({ code: 'ENGINE_REFUSED', status: 200 }, error);
    return /^Loaded image(?: ID)?: (.+)$/m.exec(stream)?.[1]?.trim() ?? '';
  }

  /** @returns `false` if a container has the image, which then stays */
  async removeImage(id: string): Promise<boolean> {
    // With force, Docker would take the image from stopped containers.
    const hash = (imageId: string): string => imageId.replace(/^sha256:/, '');
    if ((await this.containers({ all: true })).some(({ imageId }) => hash(imageId) === hash(id))) return false;
    // Docker needs force for an image with several names. Podman before 5.6 would first kill every container of the image.
    const { isPodman } = await this.#client.detectDialect();
    const query = { force: isPodman ? undefined : '1', noprune: '1' };
    await this.#client.json({ method: 'DELETE', path: `/images/${id}`, query });
    return true;
  }

  /** @returns `undefined` if the reply is not JSON */
  async #read<T>(schema: v.GenericSchema<unknown, T>, call: EngineCall): Promise<T | undefined> {
    return decodeValue(v.optional(schema), await this.#client.json(call));
  }

  async #callUnlessMissing<T>(call: () => Promise<T>): Promise<T | undefined> {
    try {
      return await call();
    } catch (error) {
      if (engineStatus(error) === 404) return undefined;
      throw error;
    }
  }

  /** Retries a call that got no response, because an engine that restarts is soon available again. */
  #retry<T>(call: () => Promise<T>): Promise<T> {
    const backoff = { baseMs: FIRST_REPEAT_MS, maxMs: Number.POSITIVE_INFINITY };
    return retry({ clock: this.#clock, backoff, maxAttempts: MAX_REPEATS + 1, isRetryable: isUnanswered }, call);
  }
}

const containerOf = ({ Id, Image, State, NetworkSettings }: v.InferOutput<typeof CONTAINER>): Container => ({
  id: Id,
  status: State.Status,
  isRunning: State.Running,
  pid: State.Pid,
  exitCode: State.ExitCode,
  oomKilled: State.OOMKilled,
  imageId: Image,
  networks: Object.fromEntries(
    Object.entries(NetworkSettings.Networks).map(([name, network]) => [
      name,
      { ipv4: network.IPAddress, ipv6: network.GlobalIPv6Address },
    ]),
  ),
});
