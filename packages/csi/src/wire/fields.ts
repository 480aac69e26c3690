import { MessageCodec, type Field } from '@steppe/runtime/grpc/internal';

/** A field whose decoded value has the type `T`. */
export interface TypedField<T> extends Field {
  /** Only for type inference. */
  readonly value?: readonly [T];
}

type Fields = Readonly<Record<string, TypedField<unknown>>>;
type Message<F extends Fields> = { readonly [Name in keyof F]: NonNullable<F[Name]['value']>[0] };

export const message = <F extends Fields>(fields: F): MessageCodec<Message<F>> =>
  new MessageCodec<Message<F>>(fields as never);

export const text = (number: number): TypedField<string> => ({ number, kind: 'text' });
export const texts = (number: number): TypedField<readonly string[]> => ({ number, kind: 'text', repeated: true });
export const flag = (number: number): TypedField<boolean> => ({ number, kind: 'bool' });
export const map = (number: number): TypedField<Readonly<Record<string, string>>> => ({ number, kind: 'map' });

/** Clamped, because plugins report "unlimited" as 2^63 - 1. */
export const integer = (number: number): TypedField<number> => ({ number, kind: 'size' });

export const one = <T extends object>(number: number, codec: MessageCodec<T>): TypedField<T | undefined> => ({
  number,
  kind: () => codec as MessageCodec<never>,
});

export const many = <T extends object>(number: number, codec: MessageCodec<T>): TypedField<readonly T[]> => ({
  number,
  kind: () => codec as MessageCodec<never>,
  repeated: true,
});
