import type { Clock, Timer } from '@steppe/runtime';
import type { Duplex } from 'node:stream';
import type { RawData, WebSocket } from 'ws';
import { SMALL_BODY } from '../request/body.js';
import { MessageQueue } from './message-queue.js';

/** A paused socket notices a disconnect only when it writes. */
const PROBE_MS = 5_000;

/** Reads the messages of a WebSocket with backpressure, and only a few bytes until its request is accepted. */
export class WebSocketInput {
  readonly messages = new MessageQueue(() => this.#regulate());
  readonly #client: WebSocket;
  readonly #socket: Duplex;
  readonly #clock: Clock;
  #bytesLeft = SMALL_BODY.maxBytes;
  #isEnded = false;
  #isPonging = false;
  #probes: Timer | undefined;

  constructor(client: WebSocket, socket: Duplex, clock: Clock) {
    this.#client = client;
    this.#socket = socket;
    this.#clock = clock;
    client.on('message', (data) => this.messages.push(bytesOf(data)));
    client.on('close', () => this.messages.end());
    client.on('ping', (data) => {
      // Pongs would pile up for a peer that does not read.
      if (this.#isPonging) return;
      this.#isPonging = true;
      client.pong(data, false, () => (this.#isPonging = false));
    });
    socket.on('data', (chunk: Buffer) => {
      this.#bytesLeft -= chunk.length;
      this.#regulate();
    });
  }

  accept(): void {
    this.#bytesLeft = Number.POSITIVE_INFINITY;
    this.#regulate();
  }

  /** Discards further input. The close frame must have been sent. */
  end(): void {
    this.#isEnded = true;
    this.messages.end();
    this.#regulate();
  }

  #regulate(): void {
    if (!this.#isEnded && (this.#bytesLeft < 0 || this.messages.isFull)) {
      this.#client.pause();
      this.#probes ??= this.#clock.setTicker(PROBE_MS, () => {
        if (this.#client.bufferedAmount === 0) this.#client.ping();
      });
      return;
    }
    this.#probes?.cancel();
    this.#probes = undefined;
    // The frames of a refused caller are no longer parsed, so its close frame cannot be awaited.
    if (this.#bytesLeft < 0) this.#socket.removeAllListeners('data').end();
    if (this.#client.isPaused) this.#client.resume();
  }
}

const bytesOf = (data: RawData): Uint8Array =>
  Buffer.concat([Array.isArray(data) ? data : Buffer.from(data as Buffer)].flat());
