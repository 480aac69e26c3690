import type { Socket } from 'node:net';
import { parseJson } from '../wire/failure.js';
import { objectOrEmpty } from './hello.js';
import { HTTP_ON_RPC, Refusal, RPC_ON_HTTP } from './refusal.js';

/** The first bytes that a dialler sends. The digit is the version. */
const PREFACE = Buffer.from('STEPPE-RPC 1\r\n');
/** Maximum size of a handshake message. It is small because the peer is not authenticated yet. */
const MAX_HANDSHAKE_BYTES = 4_096;
/** Messages of the peer are truncated to this length before they are shown. */
const MAX_SENTENCE_LENGTH = 400;
const TLS_RECORD = Buffer.from([0x16, 0x03]);
const HTTP_REQUEST = /^(?:GET|HEAD|PUT|POST|DELETE) \//;
/** Every client of the HTTP API shows this text. */
const HTTP_REPLY =
  'HTTP/1.0 400 Bad Request\r\nContent-Type: text/plain\r\n\r\n' +
  'this is the RPC port of an agent: the address must name its HTTP port, 4646 by default';

export interface HandshakeMessage {
  readonly value: unknown;
  readonly bytes: Buffer;
}

/**
 * Exchanges messages over a socket that will later carry HTTP/2. Each message consists of its length (2 bytes,
 * big-endian) and JSON. Never reads beyond the current message.
 */
export class HandshakeChannel {
  readonly #socket: Socket;
  /** Settles when everything written so far has been sent. */
  #written: Promise<void> = Promise.resolve();

  constructor(socket: Socket) {
    this.#socket = socket;
  }

  /** @throws Refusal `protocol` */
  async readPreface(): Promise<void> {
    const bytes = await this.#read(PREFACE.length);
    if (bytes.equals(PREFACE)) return;
    if (bytes.subarray(0, TLS_RECORD.length).equals(TLS_RECORD)) {
      throw new Refusal('protocol', 'it uses TLS, and this agent does not; set tls.rpc alike on all agents');
    }
    if (!HTTP_REQUEST.test(bytes.toString('latin1'))) throw new Refusal('protocol', 'it does not speak this protocol');
    // Unread data would reset the connection before the reply arrives.
    this.#socket.resume().end(HTTP_REPLY);
    throw new Refusal('protocol', HTTP_ON_RPC);
  }

  /** @throws Refusal `protocol`, or the peer's refusal */
  async read(): Promise<HandshakeMessage> {
    const start = await this.#read(2);
    if (start.toString('latin1') === 'HT') throw new Refusal('protocol', RPC_ON_HTTP);
    const length = start.readUInt16BE();
    if (length > MAX_HANDSHAKE_BYTES) throw new Refusal('protocol', 'it does not speak this protocol');
    const bytes = await this.#read(length);
    const message = parseJson(bytes);
    if (message === undefined) throw new Refusal('protocol', 'it does not speak this protocol');
    const { refused } = objectOrEmpty(message.value);
    if (typeof refused === 'string') throw new PeerRefusedUs(refused.slice(0, MAX_SENTENCE_LENGTH));
    return { value: message.value, bytes };
  }

  writePreface(): void {
    this.#send(PREFACE);
  }

  write(message: unknown): void {
    this.writeBytes(Buffer.from(JSON.stringify(message)));
  }

  writeBytes(message: Buffer): void {
    const length = Buffer.alloc(2);
    length.writeUInt16BE(message.length);
    this.#send(Buffer.concat([length, message]));
  }

  /**
   * Resolves when all written data has been sent. HTTP/2 takes over the native socket, and aborts the process if it is
   * notified of the completion of a write that it did not start.
   * @throws ConnectionEnded
   */
  async waitUntilFlushed(): Promise<void> {
    await this.#written;
    if (this.#socket.destroyed) throw new ConnectionEnded();
  }

  /** Tells the peer the reason, then closes the connection. */
  refuse({ toPeer }: Refusal): void {
    if (this.#socket.writable) this.write({ refused: toPeer });
    this.#socket.destroySoon();
  }

  #send(bytes: Buffer): void {
    this.#written = new Promise((resolve) => {
      // A failed write closes the socket, which the next user of the socket will notice.
      this.#socket.write(bytes, () => resolve());
    });
  }

  #read(length: number): Promise<Buffer> {
    const socket = this.#socket;
    return new Promise((resolve, reject) => {
      const settle = (settled: () => void): void => {
        socket.off('readable', take).off('end', onEnd).off('close', onEnd).off('error', onError);
        settled();
      };
      const onError = (error: Error): void => settle(() => reject(error));
      const onEnd = (): void => settle(() => reject(new ConnectionEnded()));
      const take = (): void => {
        const bytes = length === 0 ? Buffer.alloc(0) : (socket.read(length) as Buffer | null);
        if (bytes === null) return;
        settle(() => (bytes.length === length ? resolve(bytes) : reject(new ConnectionEnded())));
      };
      if (socket.destroyed) {
        reject(new ConnectionEnded());
        return;
      }
      socket.on('readable', take).on('end', onEnd).on('close', onEnd).on('error', onError);
      take();
    });
  }
}

/** The connection was closed during the handshake. */
export class ConnectionEnded extends Error {
  constructor() {
    super('connection closed');
  }
}

/** The peer refused this agent. The message is the peer's reason. */
export class PeerRefusedUs extends Error {}
