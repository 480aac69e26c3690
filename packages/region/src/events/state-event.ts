/** A change of an object. The names are the API's. */
export interface StateEvent {
  /** The kind of object, such as `Job`. */
  readonly Topic: string;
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
