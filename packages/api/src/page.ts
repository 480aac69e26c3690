/** A response with its metadata. */
export interface Page<T = unknown> {
  readonly value: T;
  /** Where the next page starts; absent on the last one. */
  readonly nextToken?: string;
  /** Index for blocking queries; absent if the agent does not send one. */
  readonly index?: number;
}
