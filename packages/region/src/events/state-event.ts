/** The built-in topics. */
export type EventTopic =
  | 'Job'
  | 'Evaluation'
  | 'Allocation'
  | 'Deployment'
  | 'Node'
  | 'NodePool'
  | 'Service'
  | 'Variable'
  | 'ACLPolicy'
  | 'ACLRole'
  | 'ACLToken';

/** A change of an object. The names are the API's. */
export interface StateEvent<Topic extends string = EventTopic> {
  /** The kind of object, such as `Job`. */
  readonly Topic: Topic;
  /** The event type, such as `JobRegistered`. */
  readonly Type: string;
  readonly Key: string;
  /** Empty for objects without a namespace. */
  readonly Namespace: string;
  /** Additional keys that match this event. */
  readonly FilterKeys: readonly string[] | null;
  readonly Index: number;
  readonly Payload: object;
}
