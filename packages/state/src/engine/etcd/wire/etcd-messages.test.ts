import { describe, expect, test } from '@jest/globals';
import { MessageCodec } from '@steppe/runtime/grpc/internal';
import { LeaseReply, RangeResponse, TxnRequest, WatchResponse } from './etcd-messages.js';

describe('MessageCodec', () => {
  test('encodes messages as specified, byte for byte, and omits default values', () => {
    const encoded = TxnRequest.encode({
      compare: [{ target: 1, key: 'k', createRevision: 300 }],
      success: [{ put: { key: 'a', value: '' } }],
      failure: [],
    });
    expect(encoded.toString('hex')).toBe('0a0810011a016b28ac02120512030a0161');
  });

  test('decodes numbers of all sizes, repeated and nested messages, and skips unknown fields', () => {
    const wide = new MessageCodec<{ id: bigint; ttl: number; more: string; nested: readonly { a: number }[] }>({
      id: { number: 2, kind: 'int64' },
      ttl: { number: 3, kind: 'int' },
      more: { number: 900, kind: 'text' },
      nested: {
        number: 4,
        kind: () => new MessageCodec<{ a: number }>({ a: { number: 1, kind: 'int' } }) as never,
        repeated: true,
      },
    });
    const message = { id: -(2n ** 63n), ttl: 2 ** 53 - 1, more: 'ä', nested: [{ a: 0 }, { a: 7 }] };
    const encoded = wide.encode(message);
    expect(wide.decode(encoded)).toEqual(message);
    expect(LeaseReply.decode(encoded)).toEqual({ id: message.id, ttl: message.ttl });
    expect(RangeResponse.decode(Buffer.alloc(0))).toEqual({ header: undefined, kvs: [], more: false });
  });

  test('round-trips integers and nested lengths on both sides of every varint size', () => {
    const inner = new MessageCodec<{ n: number; text: string }>({
      n: { number: 1, kind: 'int' },
      text: { number: 2, kind: 'text' },
    });
    const outer = new MessageCodec<{ items: readonly { n: number; text: string }[] }>({
      items: { number: 1, kind: () => inner as never, repeated: true },
    });
    const items = Array.from({ length: 53 }, (_, bits) => [2 ** bits - 1, 2 ** bits, -(2 ** bits)])
      .flat()
      .map((n) => ({ n, text: n > 0 && n < 40_000 ? 'x'.repeat(n) : 'ä€😀' }));
    expect(outer.decode(outer.encode({ items }))).toEqual({ items });
  });

  test.each([
    '0a02188001',
    '0a',
    '0aff01',
    '5a05',
    '18ffffffffffffffffffff7f',
    '28ffffffffffffff7f',
    '1a00',
    '0b',
    'f90fff',
  ])('rejects bytes that are not a valid message: %s', (hex) => {
    expect(() => WatchResponse.decode(Buffer.from(hex, 'hex'))).toThrow(RangeError);
  });
});
