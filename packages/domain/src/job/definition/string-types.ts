/** A duration with units, such as `500ms`, `10s` or `1h30m`. */
export type Duration = `${number}${'' | `${Unit}${string}`}${Unit}`;

type Unit = 'ns' | 'us' | 'ms' | 's' | 'm' | 'h';

/** A string with a reference that the node resolves, such as `${meta.limit}`. */
export type Interpolated = `${string}\${${string}}${string}`;
