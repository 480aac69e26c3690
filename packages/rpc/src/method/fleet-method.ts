const FLEET = Symbol.for('@steppe/rpc/FleetMethod');

interface FleetOptions<Reply> {
  /** Returns the JSON of a reply or an item, and may reuse the parts that other callers get too. */
  readonly encode?: (reply: Reply) => string;
}

/** Marks a method that thousands of nodes call at once. Its calls wait for a slice of the event loop, so heartbeats must not use it. */
export const fleetMethod = <Method extends object, Reply>(method: Method, options: FleetOptions<Reply> = {}): Method =>
  Object.freeze({ ...method, [FLEET]: options });

export const fleetOptionsOf = (method: object): FleetOptions<unknown> | undefined =>
  (method as { readonly [FLEET]?: FleetOptions<unknown> })[FLEET];
