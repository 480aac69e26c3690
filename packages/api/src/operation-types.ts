import type { CSIVolumeListStub, HostVolumeStub, Paths as Documented } from './generated/paths.js';
import type { RequestParameters } from './request-path.js';

type Method = 'get' | 'put' | 'post' | 'delete';

/** An operation of the OpenAPI document. */
interface Operation {
  readonly parameters: object;
  readonly body?: unknown;
  readonly reply?: unknown;
  /** Each value of a reply that is a stream, or each message of a WebSocket. */
  readonly stream?: unknown;
  /** Each message that a WebSocket takes. */
  readonly input?: unknown;
}

/** A path that the OpenAPI document does not contain, such as that of an extension. */
interface UnknownOperation extends Operation {
  readonly parameters: RequestParameters;
  readonly body: unknown;
  readonly reply: unknown;
  readonly stream: unknown;
  readonly input: object;
}

type VolumeList<Type, Stub> = {
  get: {
    parameters: Omit<Documented['/v1/volumes']['get']['parameters'], 'type'> & { type?: Type };
    reply: readonly Stub[];
  };
};

/** The query decides what `/v1/volumes` lists, so CSI volumes have it in their path. */
interface Paths extends Omit<Documented, '/v1/volumes'> {
  '/v1/volumes': VolumeList<'host', HostVolumeStub> & Omit<Documented['/v1/volumes'], 'get'>;
  '/v1/volumes?type=csi': VolumeList<'csi', CSIVolumeListStub>;
}

type OperationAt<M extends Method, P extends string> = P extends keyof Paths
  ? M extends keyof Paths[P]
    ? Paths[P][M]
    : // `PUT` and `POST` do the same, so only the first is described.
      M extends 'post'
      ? OperationAt<'put', P>
      : UnknownOperation
  : UnknownOperation;

type Part<O, Name extends string, Otherwise> = Name extends keyof O ? O[Name] : Otherwise;

/** Any path, with suggestions for those that a method supports. */
export type PathFor<M extends Method> =
  | { [P in keyof Paths]: M extends keyof Paths[P] ? P : never }[keyof Paths]
  // Keeps the suggestions, although any string is allowed.
  // oxlint-disable-next-line typescript/no-generated-empty-object-type -- a plain `string` would include them
  | (string & Readonly<Record<never, never>>);

/** Allows `undefined` for what can be left out, also in projects with `exactOptionalPropertyTypes`. */
export type Loose<T> = { [K in keyof T]: Partial<Pick<T, K>> extends Pick<T, K> ? T[K] | undefined : T[K] };

export type ParametersAt<M extends Method, P extends string> = Loose<
  Part<OperationAt<M, P>, 'parameters', RequestParameters>
>;
export type BodyAt<M extends Method, P extends string> = Part<OperationAt<M, P>, 'body', undefined>;
export type ReplyAt<M extends Method, P extends string> = Part<OperationAt<M, P>, 'reply', undefined>;
export type StreamAt<P extends string> = Part<OperationAt<'get', P>, 'stream', unknown>;
export type InputAt<P extends string> = Part<OperationAt<'get', P>, 'input', object>;

type Target = 'node_id' | 'client_id' | 'server_id';
/** Parameters that certainly name an agent. */
export type WithTarget<T> = T & { [Name in Target]: Readonly<Record<Name, string>> }[Target];
/** Parameters that certainly name no agent. */
export type WithoutTarget<T> = T & Readonly<Partial<Record<Target, undefined>>>;

/** The items of a list. */
export type ItemAt<P extends string> = NonNullable<ReplyAt<'get', P>> extends readonly (infer Item)[] ? Item : unknown;

/** The parameters of a call, which can be left out if none is required. */
export type Given<T, Rest extends readonly unknown[]> =
  Partial<T> extends T ? [parameters?: T, ...rest: Rest] : [parameters: T, ...rest: Rest];
