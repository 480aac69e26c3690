/** The parts of an image's name. */
export interface ImageName {
  /** With the registry in front, as engines pull it. */
  readonly repository: string;
  /** Host of the registry, with its port. */
  readonly registry: string;
  /** Tag or digest to pull; `latest` if the name has neither. */
  readonly tag: string;
  /** Whether the name stands for whatever image is the newest. */
  readonly isLatest: boolean;
}

/** Registry of names without one. */
export const DEFAULT_REGISTRY = 'docker.io';

const PART = '[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*';
const PATH = new RegExp(`^${PART}(?:/${PART})*$`);
const HOST = /^(?:[a-z0-9.-]+|\[[a-f0-9:]+\])(?::\d+)?$/i;
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^[a-z][a-z0-9]*(?:[-_+.][a-z][a-z0-9]*)*:[0-9a-f]{32,}$/i;
const MAX_LENGTH = 255;

/** @returns `undefined` if it is not the name of an image */
export function parseImageName(image: string): ImageName | undefined {
  const [rest, digest] = split(image, image.indexOf('@'));
  const colon = rest.lastIndexOf(':');
  // A colon before the last slash belongs to the port of the registry.
  const [name, tag] = split(rest, colon > rest.lastIndexOf('/') ? colon : -1);
  const [first, path] = split(name, name.indexOf('/'));
  const hasRegistry = path !== undefined && (/[.:A-Z]/.test(first) || first === 'localhost');
  const registry = hasRegistry ? first : DEFAULT_REGISTRY;
  const own = hasRegistry ? path : name;
  const isValid =
    name.length <= MAX_LENGTH &&
    HOST.test(registry) &&
    PATH.test(own) &&
    (tag === undefined || TAG.test(tag)) &&
    (digest === undefined || DIGEST.test(digest));
  if (!isValid) return undefined;
  const isOfficial = registry === DEFAULT_REGISTRY && !own.includes('/');
  return {
    repository: `${registry}/${isOfficial ? 'library/' : ''}${own}`,
    registry,
    tag: digest ?? tag ?? 'latest',
    isLatest: digest === undefined && (tag ?? 'latest') === 'latest',
  };
}

/** Splits a string at a separator, which is dropped. */
const split = (text: string, at: number): readonly [string, string?] =>
  at === -1 ? [text] : [text.slice(0, at), text.slice(at + 1)];
