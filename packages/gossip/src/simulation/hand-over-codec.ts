import { COMPOUND_OVERHEAD_BYTES, PART_OVERHEAD_BYTES } from '../wire/compound.js';
import { decodePacketMessage } from '../wire/memberlist-codec.js';
import type { PacketMessage } from '../wire/memberlist-message.js';
import { PacketCodec, type DecodedPacket } from '../wire/packet-codec.js';

/**
 * Datagrams whose messages have at most this size are really encoded. Of larger ones, only one in {@link SAMPLE} is.
 */
const SMALL_BYTES = 256;
const SAMPLE = 16;

/** Content of large datagrams that are not really encoded. */
const BLANK = new Uint8Array(65_536);

/** The bytes of a message, with the decoded message once it has been requested. */
interface Part extends Uint8Array {
  message?: PacketMessage;
}

/** A datagram with the messages it was created from. */
interface Parcel extends Uint8Array {
  content?: DecodedPacket;
}

/**
 * A codec for many members with the same wire options and no keys. Decoding a datagram from one of them returns the
 * original messages, which gives the same result as the real codec without the work. A large datagram consists of
 * nothing but its length. That length is exact for one in sixteen, and estimated for the others from the last
 * compression ratio.
 */
export class HandOverCodec extends PacketCodec {
  #large = 0;
  /** Compression ratio of the last large datagram that was really encoded. */
  #bytesPerByte = 1;

  override encode(
    parts: readonly Uint8Array[],
    options: { readonly checksum: boolean; readonly userFrom?: number },
  ): Uint8Array {
    const { userFrom = parts.length } = options;
    const messages: PacketMessage[] = [];
    let length = COMPOUND_OVERHEAD_BYTES;
    for (let i = 0; i < parts.length; i += 1) {
      const part = parts[i] as Part;
      const message = part.message ?? readPart(part, i >= userFrom);
      // Only happens for invalid messages, which members do not send.
      if (message === undefined) return super.encode(parts, options);
      messages.push(message);
      length += PART_OVERHEAD_BYTES + part.length;
    }
    const parcel: Parcel =
      length > SMALL_BYTES ? this.#encodeLarge(parts, options, length) : super.encode(parts, options);
    parcel.content = { messages, rejected: [] };
    return parcel;
  }

  override decode(datagram: Parcel): DecodedPacket {
    return datagram.content ?? super.decode(datagram);
  }

  #encodeLarge(
    parts: readonly Uint8Array[],
    options: { readonly checksum: boolean; readonly userFrom?: number },
    length: number,
  ): Uint8Array {
    this.#large += 1;
    if (this.#large % SAMPLE === 1) {
      const datagram = super.encode(parts, options);
      this.#bytesPerByte = datagram.length / length;
      return datagram;
    }
    return BLANK.subarray(0, Math.min(BLANK.length, Math.round(length * this.#bytesPerByte)));
  }
}

/** @returns `undefined` if the part is not a valid message */
function readPart(part: Part, isPayload: boolean): PacketMessage | undefined {
  const message = isPayload ? ({ type: 'user', payload: part } as const) : decodePacketMessage(part);
  if (message.type === 'rejected') return undefined;
  part.message = message;
  return message;
}
