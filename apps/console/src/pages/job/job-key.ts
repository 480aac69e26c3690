/** Id and namespace, as parameters of requests. */
export interface JobKey {
  readonly id: string;
  readonly namespace: string;
}

/** The job that an address is about: `/ui/jobs/web@apps` is `web` in the namespace `apps`. */
export function keyOf(path: string): JobKey {
  const text = lastSegment(path);
  const mark = text.lastIndexOf('@');
  return mark === -1
    ? { id: text, namespace: 'default' }
    : { id: text.slice(0, mark), namespace: text.slice(mark + 1) };
}

/** Decodes the end of a path. Addresses that somebody has typed may contain a `%` of their own. */
export function lastSegment(path: string): string {
  const text = path.slice(path.lastIndexOf('/') + 1);
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Path of a job in the API, to ask what a token allows. */
export const pathOf = ({ id, namespace }: JobKey, part = ''): `/${string}` =>
  `/v1/job/${encodeURIComponent(id)}${part}?namespace=${encodeURIComponent(namespace)}`;
