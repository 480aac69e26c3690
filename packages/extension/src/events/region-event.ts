import type * as api from '@steppe/api';

/** The changed object by topic, in the JSON of the HTTP API. */
interface Payloads {
  readonly Job:
    | { readonly Job: api.Job; readonly Deleted?: undefined }
    // Only the identity is known of a job that was deleted before the server started.
    | { readonly Job: Pick<api.Job, 'ID' | 'Namespace'> & Partial<api.Job>; readonly Deleted: true };
  readonly Evaluation: { readonly Evaluation: api.Evaluation };
  readonly Allocation: { readonly Allocation: api.Allocation };
  readonly Deployment: { readonly Deployment: api.Deployment };
  readonly Node: { readonly Node: api.Node };
  readonly NodePool: { readonly NodePool: api.NodePool };
  readonly Service: { readonly Service: api.ServiceRegistration };
  readonly Variable: { readonly Metadata: api.VariableMetadata; readonly Deleted: boolean };
  readonly ACLPolicy: { readonly ACLPolicy: api.ACLPolicy };
  readonly ACLRole: { readonly ACLRole: api.ACLRole };
  readonly ACLToken: { readonly ACLToken: api.ACLTokenListStub };
}

/** The kinds of objects whose changes a subscriber can receive. */
export type RegionTopic = keyof Payloads;

/** A change of an object, as `/v1/event/stream` sends it. `Topic` determines the type of `Payload`. */
export type RegionEvent<Topic extends RegionTopic = RegionTopic> = {
  readonly [Each in Topic]: {
    readonly Topic: Each;
    /** The kind of change, such as `JobRegistered`. */
    readonly Type: string;
    /** The id, name or path of the object. */
    readonly Key: string;
    /** Empty for objects without a namespace. */
    readonly Namespace: string;
    /** Related keys, such as the job of an allocation. */
    readonly FilterKeys: readonly string[] | null;
    /** Index of the write. Together with the topic, the namespace and the key, it identifies the event. */
    readonly Index: number;
    readonly Payload: Payloads[Each];
  };
}[Topic];
