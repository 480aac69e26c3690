// The messages between an agent and the name server of its tasks. That process outlives upgrades, so fields and kinds may
// be added, but not changed. Each side ignores the messages that it cannot decode.
import { jsonLine, jsonLines } from '@steppe/runtime/internal';
import type { Socket } from 'node:net';
import * as v from 'valibot';

export const SOCKET_NAME = 'name-server.sock';

/** A peer that leaves this much unread is frozen. It gets everything again when it has connected anew. */
const MAX_UNREAD_BYTES = 16 * 2 ** 20;

const TEXTS = v.pipe(v.array(v.string()), v.readonly());
const INSTANCE = v.object({ address: v.string(), port: v.number(), datacenter: v.string(), tags: TEXTS });
const INSTANCES = v.pipe(v.array(INSTANCE), v.readonly());

const SETTINGS = v.object({
  host: v.string(),
  port: v.number(),
  domains: TEXTS,
  namespaces: TEXTS,
  shareShortNames: v.optional(v.boolean()),
  ttlSeconds: v.number(),
  aRecordLimit: v.optional(v.number()),
  recursors: v.array(v.object({ host: v.string(), port: v.number() })),
  /** The subnets of groups. */
  subnets: TEXTS,
});

export const FROM_AGENT = v.variant('kind', [
  // Answered with `listening`.
  v.object({ kind: v.literal('listen'), settings: SETTINGS }),
  v.object({ kind: v.literal('names'), namespace: v.string(), names: v.optional(TEXTS) }),
  v.object({ kind: v.literal('service'), namespace: v.string(), name: v.string(), instances: INSTANCES }),
  // It has no instances if they are unknown, or still have the version that the lookup has named.
  v.object({
    kind: v.literal('found'),
    id: v.number(),
    version: v.optional(v.number()),
    instances: v.optional(INSTANCES),
  }),
  v.object({ kind: v.literal('allocations'), ids: TEXTS }),
  // The agent stops, and starts no further task.
  v.object({ kind: v.literal('stopping') }),
]);

export const TO_AGENT = v.variant('kind', [
  v.object({ kind: v.literal('listening'), error: v.optional(v.string()) }),
  // Answered with `found`.
  v.object({
    kind: v.literal('lookup'),
    id: v.number(),
    name: v.string(),
    namespace: v.optional(v.string()),
    version: v.optional(v.number()),
  }),
  v.object({ kind: v.literal('count'), metric: v.string(), labels: v.optional(v.record(v.string(), v.string())) }),
]);

export type NameServerSettings = v.InferOutput<typeof SETTINGS>;
export type FromAgent = v.InferOutput<typeof FROM_AGENT>;
export type ToAgent = v.InferOutput<typeof TO_AGENT>;

export function receiveMessages<T>(
  socket: Socket,
  schema: v.GenericSchema<unknown, T>,
  receive: (message: T) => void,
): void {
  const take = jsonLines((value) => {
    const result = v.safeParse(schema, value);
    if (result.success) receive(result.output);
  });
  socket.on('error', () => socket.destroy());
  socket.on('data', (chunk: Buffer) => {
    try {
      take(chunk);
    } catch {
      socket.destroy();
    }
  });
}

export function sendMessage(socket: Socket, message: FromAgent | ToAgent): void {
  if (socket.writableLength > MAX_UNREAD_BYTES) socket.destroy();
  if (!socket.writable) return;
  // The messages for a burst of queries share one system call.
  if (socket.writableCorked === 0) {
    socket.cork();
    setImmediate(() => socket.uncork());
  }
  socket.write(jsonLine(message));
}
