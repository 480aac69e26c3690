import type { Clock, Logger, Metrics, Timer } from '@steppe/runtime';
import { FairQuota, peerTimers } from '@steppe/runtime/internal';
import { joinHostPort } from '@steppe/values/internal';
import { gossipError } from '../errors.js';
import { GOSSIP_METRICS } from '../metrics.js';
import type { GossipAddress, GossipStream, Transport } from '../transport/transport.js';
import type { PingMessage, StreamMessage } from '../wire/memberlist-message.js';
import { MAX_STREAM_BYTES, type StreamCodec, type StreamDirection } from '../wire/stream-codec.js';

/** Maximum number of open streams from peers. Further ones are closed unread. */
const MAX_INBOUND = 1024;
/** Unfinished requests and unsent replies. A request can only be authenticated once all of it has arrived. */
const INBOUND_BYTES = { total: 128 * 2 ** 20, perOwner: 64 * 2 ** 20 };
/** Warns early, long before the pool is too large for new members to join. */
const WARN_BYTES = 0.6 * MAX_STREAM_BYTES;

export interface StreamPortDeps {
  readonly transport: Transport;
  readonly codec: StreamCodec;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** A request from a peer. It can only be answered during the callback. */
export interface InboundRequest {
  readonly message: StreamMessage;
  readonly from: GossipAddress;
  /** Sends the single reply. */
  readonly reply: (message: StreamMessage) => void;
  /** Registers a callback for when the stream is closed. */
  readonly onClosed: (callback: () => void) => void;
}

/** Streams with one request, one reply, and a timeout for each. */
export class StreamPort {
  readonly #options: { readonly tcpTimeoutMs: number };
  readonly #deps: StreamPortDeps;
  readonly #cancels = new Set<() => void>();
  readonly #inboundBytes = new FairQuota(INBOUND_BYTES);
  #inbound = 0;

  constructor(options: { readonly tcpTimeoutMs: number }, deps: StreamPortDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Dials, sends a request, and waits for a reply if one is expected. Calls `onDone` exactly once, never before this
   * method returns. An error message from the peer becomes an error.
   * @param timeoutMs - timeout for dialling, and again for the exchange
   * @returns a function that cancels the request: `onDone` is called immediately with GOSSIP_STREAM_FAILED, unless it
   * has already been called
   */
  request(
    to: GossipAddress,
    request: StreamMessage,
    { timeoutMs = this.#options.tcpTimeoutMs, awaitReply = true } = {},
    onDone: (result: StreamMessage | Error | undefined) => void,
  ): () => void {
    const { transport, codec, clock, metrics } = this.#deps;
    let stream: GossipStream | undefined;
    let timer: Timer | undefined;
    let done = false;
    const finish = (result: StreamMessage | Error | undefined): void => {
      if (done) return;
      done = true;
      timer?.cancel();
      cancelDial();
      this.#cancels.delete(cancel);
      if (result === undefined) stream?.end();
      else stream?.destroy();
      onDone(result);
    };
    const fail = (reason: string, cause?: Error, advice?: string): void => {
      const text = `${reason}: ${joinHostPort(to.host, to.port)}${advice === undefined ? '' : `; ${advice}`}`;
      finish(gossipError({ code: 'GOSSIP_STREAM_FAILED', address: joinHostPort(to.host, to.port) }, text, cause));
    };
    const onOpen = (opened: GossipStream): void => {
      stream = opened;
      metrics.incrCounter(GOSSIP_METRICS.tcpConnect);
      timer = peerTimers(clock).setTimer(timeoutMs, () => fail('i/o timeout'));
      const reader = codec.reader('reply', (result) => {
        if (result.type === 'rejected') fail(`bad reply (${result.reason})`, undefined, adviceFor(result.reason));
        else if (result.type === 'error') fail(`remote error: ${result.error}`, undefined, adviceFor(result.error));
        else finish(result);
      });
      opened.onData = (chunk) => reader.push(chunk);
      opened.onClose = (error) => fail(error?.message ?? 'closed without a reply', error);
      const bytes = this.#encode(request, 'request');
      opened.write(bytes);
      if (!awaitReply) finish(undefined);
    };
    // Dial errors already name the address.
    const cancelDial = transport.dial(to, { timeoutMs }, { onOpen, onError: finish });
    const cancel = (): void => fail('canceled');
    this.#cancels.add(cancel);
    return cancel;
  }

  /** Pings over a stream and calls `onDone` once. @returns a function that cancels the ping */
  ping(to: GossipAddress, ping: PingMessage, timeoutMs: number, onDone: (answered: boolean) => void): () => void {
    return this.request(to, ping, { timeoutMs }, (reply) => {
      onDone(reply !== undefined && !(reply instanceof Error) && reply.type === 'ack' && reply.seqNo === ping.seqNo);
    });
  }

  /** Reads the request on a stream opened by a peer. */
  accept(stream: GossipStream, onRequest: (request: InboundRequest) => void): void {
    const { codec, clock, logger, metrics } = this.#deps;
    metrics.incrCounter(GOSSIP_METRICS.tcpAccept);
    if (this.#inbound >= MAX_INBOUND) {
      metrics.incrCounter(GOSSIP_METRICS.streamsClosed);
      stream.destroy();
      return;
    }
    this.#inbound += 1;
    let replied = false;
    let afterClose: (() => void) | undefined;
    const destroy = (): void => stream.destroy();
    this.#cancels.add(destroy);
    const share = this.#inboundBytes.open(stream.remote.host, (limit) => {
      metrics.incrCounter(GOSSIP_METRICS.streamsClosed);
      logger.warn('closing a stream: the buffers for streams are full', { from: stream.remote.host, limit });
      destroy();
    });
    let timer = peerTimers(clock).setTimer(this.#options.tcpTimeoutMs, destroy);
    const send = (message: StreamMessage): void => {
      replied = true;
      timer.cancel();
      timer = peerTimers(clock).setTimer(this.#options.tcpTimeoutMs, destroy);
      const bytes = this.#encode(message, 'reply');
      stream.write(bytes);
      stream.end();
      share.resize(bytes.length);
    };
    const reader = codec.reader('request', (result) => {
      if (result.type === 'rejected') {
        metrics.incrCounter(GOSSIP_METRICS.streamsClosed);
        const advice = adviceFor(result.reason);
        logger.warn('refusing a stream', {
          from: stream.remote.host,
          reason: result.reason,
          ...(advice && { advice }),
        });
        if (result.errorReply === undefined) stream.destroy();
        else send({ type: 'error', error: result.errorReply });
        return;
      }
      onRequest({
        message: result,
        from: stream.remote,
        reply: send,
        onClosed: (callback) => (afterClose = callback),
      });
      if (!replied) stream.end();
    });
    let receivedBytes = 0;
    stream.onData = (chunk) => {
      receivedBytes += chunk.length;
      reader.push(chunk);
      if (!replied) share.resize(receivedBytes);
    };
    stream.onClose = () => {
      share.release();
      if (receivedBytes === 0) logger.debug('connection closed without data', { from: stream.remote.host });
      timer.cancel();
      this.#inbound -= 1;
      this.#cancels.delete(destroy);
      afterClose?.();
    };
  }

  /** Aborts all streams. */
  stop(): void {
    for (const cancel of this.#cancels) cancel();
  }

  #encode(message: StreamMessage, direction: StreamDirection): Uint8Array {
    const { codec, logger, metrics } = this.#deps;
    const bytes = codec.encode(message, direction);
    metrics.incrCounter(GOSSIP_METRICS.tcpSent, bytes.length);
    if (bytes.length > WARN_BYTES) {
      logger.warn('stream message is close to the size limit of peers', {
        type: message.type,
        bytes: bytes.length,
      });
    }
    return bytes;
  }
}

/** A peer that is not a member, such as an agent that dials the wrong port, looks like one with another key. */
const adviceFor = (reason: string): string | undefined =>
  /(?:en|de)crypt/i.test(reason)
    ? 'the gossip keys differ, or the port is wrong: all servers need the same server.encrypt, which a saved serf.keyring overrides'
    : undefined;
