// Reads and replaces the files of a host volume. Its node's agent does the work, so no allocation is needed.
import { UnexpectedResponse, type VolumeFiles } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { decodeJson } from '@steppe/domain/decoding/internal';
import { REPORT_BYTES, type ArchiveReport } from '@steppe/domain/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import * as v from 'valibot';
import { hasEnded } from '../apply/batch-allocation.js';
import type { Session } from '../events.js';
import type { Chunks } from './archive-label.js';
import type { VolumeAddress } from './host-volumes.js';

const POLL_MS = 200;
const OFFER_MS = 10_000;
const REPORT = v.object({ StartedMs: v.number(), Torn: v.string(), Error: v.string() });

type Connection = Pick<Session, 'client' | 'signal'>;

interface Reading {
  /** The allocation and the directory with the output of a `backup` command. */
  readonly copies?: string | undefined;
  /** Reads a held volume, and leaves out the content of files that are older than this time of its node. */
  readonly since?: number | undefined;
  /** Receives the node's report before the archive ends. It may throw to reject the archive. */
  readonly onReport: (report: ArchiveReport) => void;
}

const queryOf = ({ name, nodeId, id }: VolumeAddress): { name: string; node_id: string; volume_id: string } => ({
  name,
  node_id: nodeId,
  volume_id: id,
});

/** A node that lacks these routes answers with a 404 that does not say so. */
const askNode = <T>(request: Promise<T>): Promise<T> =>
  request.catch((cause: unknown) => {
    if (!(cause instanceof UnexpectedResponse)) throw cause;
    const isOutdated = cause.status === 404 && ['', 'ROUTE_UNKNOWN'].includes(cause.code);
    const reason = isOutdated ? 'the servers and the node of the volume must be upgraded first' : oneLine(cause.body);
    throw new Error(reason || cause.message, { cause });
  });

export const readVolumeStatus = ({ client }: Connection, volume: VolumeAddress): Promise<VolumeFiles> =>
  askNode(client.get('/v1/client/volume/{name}', queryOf(volume)));

/** Yields a volume as a tar archive. It throws instead of ending unless the archive is complete. */
export async function* readVolume(
  { client, signal }: Connection,
  volume: VolumeAddress,
  { onReport, ...query }: Reading,
): Chunks {
  // Compression would take longer than the transfer.
  const options = { headers: { 'Accept-Encoding': 'identity' }, ...(signal && { signal }) };
  const parameters = { ...queryOf(volume), ...query };
  const { body } = await askNode(client.download('/v1/client/volume/{name}/archive', parameters, options));
  let tail: Uint8Array = Buffer.alloc(0);
  for await (const chunk of body) {
    const isLong = chunk.length >= REPORT_BYTES;
    if (isLong && tail.length > 0) yield tail;
    const data = isLong ? chunk : Buffer.concat([tail, chunk]);
    if (data.length > REPORT_BYTES) yield data.subarray(0, -REPORT_BYTES);
    tail = data.subarray(-REPORT_BYTES);
  }
  const report = decodeJson(REPORT, Buffer.from(tail).toString(), { subject: 'the end of the archive' });
  if (report.Error !== '') throw new Error(oneLine(report.Error));
  onReport({ ...report, Torn: oneLine(report.Torn) });
}

/**
 * Replaces the files of a held volume, all at once.
 * @param chown - gives the files the owner of the volume, instead of their owners in the archive
 */
export async function writeVolume(
  { client, signal }: Connection,
  volume: VolumeAddress,
  tar: Chunks,
  chown: boolean,
): Promise<void> {
  let inputError: unknown;
  async function* watched(): Chunks {
    try {
      yield* tar;
    } catch (error) {
      inputError = error;
      throw error;
    }
  }
  const parameters = { ...queryOf(volume), chown };
  await askNode(client.upload('/v1/client/volume/{name}/archive', parameters, watched(), signal && { signal })).catch(
    (error: unknown) => Promise.reject(inputError ?? error),
  );
}

/** Keeps tasks from starting on a volume. Those that run are not affected. */
export const holdVolume = ({ client }: Connection, volume: VolumeAddress): Promise<unknown> =>
  askNode(client.put('/v1/client/volume/{name}/hold', queryOf(volume)));

/** Releases a volume, and waits until the servers know that, so that the next command finds it ready. */
export async function releaseVolume({ client }: Connection, volume: VolumeAddress): Promise<void> {
  await askNode(client.delete('/v1/client/volume/{name}/hold', queryOf(volume)));
  const deadline = { clock: new SystemClock(), timeoutMs: OFFER_MS };
  await withDeadline(deadline, (signal) => awaitOffer({ client, signal }, volume, true)).catch(() => undefined);
}

/** Gives up a dump that was not loaded. Resolves to whether the volume has its earlier files again. */
export async function revertDump(connection: Connection, volume: VolumeAddress): Promise<boolean> {
  await holdVolume(connection, volume);
  await stopUsers(connection, [volume]);
  await askNode(connection.client.delete('/v1/client/volume/{name}/archive', queryOf(volume)));
  await releaseVolume(connection, volume);
  return !(await readVolumeStatus(connection, volume)).HasDump;
}

/**
 * Stops the allocations on held volumes, and waits until they have ended. Their jobs are not changed, so replacements
 * start by themselves when the volumes are released, whatever has happened to this command.
 */
export async function stopUsers(connection: Connection, volumes: readonly VolumeAddress[]): Promise<void> {
  const { client } = connection;
  const unfinished = new Set<string>();
  // The servers must know of the holds first, or they would place the replacements on the same node.
  for (const volume of volumes) await awaitOffer(connection, volume, false);
  for (;;) {
    const statuses = await Promise.all(volumes.map((volume) => readVolumeStatus(connection, volume)));
    const users = statuses.flatMap(({ Allocations }) => Allocations ?? []);
    for (const id of users) unfinished.add(id);
    // The servers must also know that an allocation has ended, or they refuse to delete its volume.
    for (const id of unfinished) {
      const allocation = await unlessMissing(client.get('/v1/allocation/{id}', { id }));
      if (allocation === undefined || hasEnded(allocation)) unfinished.delete(id);
      else if (allocation.DesiredStatus === 'run') await client.put('/v1/allocation/{id}/stop', { id });
    }
    if (users.length + unfinished.size === 0) return;
    await pause(connection);
  }
}

async function awaitOffer(connection: Connection, { name, nodeId }: VolumeAddress, isOffered: boolean): Promise<void> {
  while (
    Object.hasOwn((await connection.client.get('/v1/node/{id}', { id: nodeId })).HostVolumes ?? {}, name) !== isOffered
  )
    await pause(connection);
}

const pause = ({ signal }: Connection): Promise<void> => sleep(new SystemClock(), POLL_MS, signal && { signal });
