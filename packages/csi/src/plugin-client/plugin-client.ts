import { CSI_CALL_TIMEOUT_MS, type CsiGrant, type CsiNodePlugin } from '@steppe/domain/csi/internal';
import { count, fields, name, record } from '@steppe/domain/schema/internal';
import type { Clock } from '@steppe/runtime';
import { GrpcConnection, GrpcError, GrpcStatus, unavailable } from '@steppe/runtime/grpc/internal';
import { raceDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import type { Socket } from 'node:net';
import { wireCapability } from '../wire/capability.js';
import { CONTROLLER_CAPABILITIES, NODE_CAPABILITIES, PLUGIN_SERVICES, STATUS_CODES } from '../wire/enums.js';
import { METHODS, type Method, type ReplyOf, type RequestOf } from '../wire/methods.js';
import { CsiCallError } from './call-error.js';
import { checkReply, invalidReply } from './check-reply.js';
import { connectToPlugin } from './plugin-socket.js';
import { redactRequest } from './redact-request.js';

/** As the plugin sees them. The staging path is empty if it does not stage volumes. */
interface VolumePaths {
  readonly stagingPath: string;
  readonly targetPath: string;
}

interface Expansion extends Pick<CsiGrant, 'externalId' | 'secrets' | 'capability'> {
  readonly capacityMin: number;
  readonly capacityMax: number;
}

type Description = Pick<CsiNodePlugin, 'provider' | 'providerVersion' | 'requiresController' | 'requiresTopologies'>;

interface Channel {
  readonly opened: Promise<{ readonly socket: Socket; readonly connection: GrpcConnection }>;
  calls: number;
}

/** For the calls with which a plugin describes itself. */
const QUERY_TIMEOUT_MS = 10_000;
/** The default of gRPC libraries. */
const MAX_REPLY_BYTES = 4 * 1_024 * 1_024;
const MAX_TOPOLOGY_SEGMENTS = 64;

const PLUGIN_INFO = fields({ provider: name, providerVersion: name });
const NODE_INFO = fields({ externalNodeId: name, maxVolumes: count, topology: record(name) });

/**
 * Calls a CSI plugin. A connection lasts only while calls overlap, so a restart of the plugin needs no handling.
 * Methods reject with a {@link CsiCallError}, or with the reason of their signal.
 */
export class PluginClient {
  readonly #socketPath: string;
  readonly #clock: Clock;
  /** By timeout, because a probe that times out closes a silent connection. */
  readonly #channels = new Map<number, Channel>();

  constructor(socketPath: string, clock: Clock) {
    this.#socketPath = socketPath;
    this.#clock = clock;
  }

  /** @returns whether the plugin is ready */
  async probe(signal?: AbortSignal): Promise<boolean> {
    return (await this.#query('Probe', signal)).ready?.value ?? true;
  }

  async describe(signal?: AbortSignal): Promise<Description> {
    const info = checkReply('GetPluginInfo', PLUGIN_INFO, await this.#query('GetPluginInfo', signal));
    const services = namesOf(await this.#query('GetPluginCapabilities', signal), PLUGIN_SERVICES);
    return {
      ...info,
      requiresController: services.includes('CONTROLLER_SERVICE'),
      requiresTopologies: services.includes('VOLUME_ACCESSIBILITY_CONSTRAINTS'),
    };
  }

  async controllerCapabilities(signal?: AbortSignal): Promise<string[]> {
    return namesOf(await this.#query('ControllerGetCapabilities', signal), CONTROLLER_CAPABILITIES);
  }

  async nodeCapabilities(signal?: AbortSignal): Promise<string[]> {
    return namesOf(await this.#query('NodeGetCapabilities', signal), NODE_CAPABILITIES);
  }

  async nodeInfo(signal?: AbortSignal): Promise<Pick<CsiNodePlugin, 'externalNodeId' | 'maxVolumes' | 'topology'>> {
    const reply = await this.#query('NodeGetInfo', signal);
    const topology = reply.topology?.segments ?? {};
    if (reply.externalNodeId === '') throw invalidReply('NodeGetInfo', 'it has no node ID');
    if (Object.keys(topology).length > MAX_TOPOLOGY_SEGMENTS) {
      throw invalidReply('NodeGetInfo', `its topology has more than ${MAX_TOPOLOGY_SEGMENTS} segments`);
    }
    const maxVolumes = reply.maxVolumes === Number.MAX_SAFE_INTEGER ? 0 : reply.maxVolumes;
    return checkReply('NodeGetInfo', NODE_INFO, { ...reply, maxVolumes, topology });
  }

  async stage(grant: CsiGrant, stagingPath: string, signal?: AbortSignal): Promise<void> {
    await this.call('NodeStageVolume', { ...grant, capability: wireCapability(grant.capability), stagingPath }, signal);
  }

  async publish(grant: CsiGrant, paths: VolumePaths, signal?: AbortSignal): Promise<void> {
    await this.call('NodePublishVolume', { ...paths, ...grant, capability: wireCapability(grant.capability) }, signal);
  }

  async unpublish(externalId: string, targetPath: string, signal?: AbortSignal): Promise<void> {
    await this.call('NodeUnpublishVolume', { externalId, targetPath }, signal);
  }

  async unstage(externalId: string, stagingPath: string, signal?: AbortSignal): Promise<void> {
    await this.call('NodeUnstageVolume', { externalId, stagingPath }, signal);
  }

  async expand(expansion: Expansion, paths: VolumePaths, signal?: AbortSignal): Promise<void> {
    const capability = wireCapability(expansion.capability);
    await this.call('NodeExpandVolume', { ...paths, ...expansion, range: expansion, capability }, signal);
  }

  async call<M extends Method>(
    method: M,
    request: Partial<RequestOf<M>>,
    signal?: AbortSignal,
    timeoutMs = CSI_CALL_TIMEOUT_MS,
  ): Promise<ReplyOf<M>> {
    const codecs = METHODS[method];
    const reply = await this.#exchange(
      `/${codecs.service}/${method}`,
      codecs.request.encode(request),
      timeoutMs,
      signal,
    ).catch((error: unknown) => {
      signal?.throwIfAborted();
      const { code, message } = unavailable(error);
      throw new CsiCallError(method, {
        code: STATUS_CODES[code] ?? 'UNKNOWN',
        message: redactRequest(message, request),
      });
    });
    try {
      return codecs.reply.decode(reply);
    } catch (error) {
      throw invalidReply(method, errorMessage(error));
    }
  }

  #query<M extends Method>(method: M, signal: AbortSignal | undefined): Promise<ReplyOf<M>> {
    return this.call(method, {}, signal, QUERY_TIMEOUT_MS);
  }

  async #exchange(path: string, message: Buffer, timeoutMs: number, signal: AbortSignal | undefined): Promise<Buffer> {
    const clock = this.#clock;
    const channel = this.#channels.get(timeoutMs) ?? { opened: this.#connect(), calls: 0 };
    this.#channels.set(timeoutMs, channel);
    channel.calls += 1;
    const retire = (): void => {
      if (this.#channels.get(timeoutMs) === channel) this.#channels.delete(timeoutMs);
    };
    const reason = () =>
      new GrpcError(GrpcStatus.deadlineExceeded, `the plugin did not respond within ${timeoutMs / 1_000}s`);
    const request = {
      path,
      headers: { 'grpc-timeout': `${timeoutMs}m` },
      idleTimeoutMs: timeoutMs,
      maxMessageBytes: MAX_REPLY_BYTES,
    };
    try {
      const { connection } = await channel.opened;
      return await raceDeadline({ clock, timeoutMs, reason, signals: [signal] }, () =>
        connection.ask(request, message, () => undefined),
      );
    } catch (error) {
      retire();
      throw error;
    } finally {
      channel.calls -= 1;
      if (channel.calls === 0) {
        retire();
        // Not while Node.js is still receiving: see `GrpcCall.cancel`.
        setImmediate(() => void closeChannel(channel));
      }
    }
  }

  async #connect(): Channel['opened'] {
    const socket = await connectToPlugin(this.#socketPath);
    return {
      socket,
      connection: new GrpcConnection(socket, { origin: 'http://localhost', lastStreamId: 2 ** 30 }, this.#clock),
    };
  }
}

async function closeChannel({ opened }: Channel): Promise<void> {
  const open = await opened.catch(() => undefined);
  open?.connection.close();
  open?.socket.destroy();
}

/** In a fixed order, and without those that Steppe does not know. */
const namesOf = ({ capabilities }: ReplyOf<'GetPluginCapabilities'>, names: readonly string[]): string[] =>
  names.filter((_, number) => number > 0 && capabilities.some(({ type }) => type?.value === number));
