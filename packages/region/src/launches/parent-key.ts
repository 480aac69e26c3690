/** The key of a launched job begins with that of its parent. */
const CHILD = /^(.+)\/(?:periodic|dispatch)-[^/]*$/s;

/** The key of the periodic or parameterized job that has launched the job with this key. */
export const parentKeyOf = (key: string): string | undefined => CHILD.exec(key)?.[1];
