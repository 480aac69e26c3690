// What a caller asks of `enableIngress`, and the settings that follow from it.
import type { Node } from '@steppe/api';
import { certificatesIn } from '@steppe/certificates/internal';
import { goQuote } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { isIP } from 'node:net';
import { TRUSTS, type PolicyOverrides } from '#ingress';
import { DEFAULT_MEMORY, DEFAULT_READ_TIMEOUT, type IngressSettings } from '#ingress-job';
import { appError } from '../errors.js';
import type { PemFile } from './own-certificates.js';
import type { StoredIngress } from './stored-ingress.js';
import { DEFAULT_IMAGE } from './traefik-release.js';

export const INGRESS_DEFAULTS = { image: DEFAULT_IMAGE, memory: DEFAULT_MEMORY, readTimeout: DEFAULT_READ_TIMEOUT };
const MIN_MEMORY = 128;
const QUOTA_FLAGS = [
  ['max-routes', 'routes'],
  ['max-tags-kib', 'tagsKib'],
  ['max-domains', 'domains'],
  ['max-orders', 'orders'],
] as const;

/** The requested changes. Every setting that a request leaves out stays as it is. */
export interface IngressRequest {
  readonly settings: Pick<
    IngressSettings,
    'readTimeout' | 'responseTimeout' | 'trustedProxies' | 'memory' | 'requestLog'
  > &
    Readonly<Partial<Record<'email' | 'server', string | undefined>>>;
  /** The quota and the trust of the session's namespace. */
  readonly policy: Omit<PolicyOverrides[number], 'namespace'>;
  /** The CA of the ACME server. A file with an empty name removes it. */
  readonly ca?: PemFile | undefined;
  readonly image?: string | undefined;
  readonly program?: string | undefined;
  readonly updatesTraefik: boolean;
  /** The name, the ID or an ID prefix of the node. */
  readonly node?: string | undefined;
  /** Resolves `node` to an ID. It is not called if exactly one usable node has that name. */
  readonly findNode: (given: string) => Promise<string>;
}

interface CurrentIngress {
  readonly stored: StoredIngress;
  readonly earlier: IngressSettings | undefined;
  readonly node: Node;
}

const invalid = (message: string): Error => appError('APP_SETTING_INVALID', message);

/** @throws APP_SETTING_INVALID, or APP_REFUSED for a file without a certificate */
export function checkRequest(request: IngressRequest): void {
  const { image, program, ca, settings, policy } = request;
  const { email = '', server = '', memory = MIN_MEMORY, trustedProxies = [] } = settings;
  if (image !== undefined && program !== undefined) throw invalid('-image cannot be used with -program');
  const empty = (['image', 'program', 'node'] as const).find((key) => request[key] === '');
  if (empty !== undefined) throw invalid(`-${empty} must not be empty`);
  if (server !== '' && !(/^https:\/\/\S+$/.test(server) && URL.canParse(server)))
    throw invalid('-acme-server must be an https:// URL');
  if (!/^(?:[^\s@]+@[^\s@]+)?$/.test(email)) throw invalid('-email must be an email address');
  if (memory < MIN_MEMORY) throw invalid(`-memory must be at least ${MIN_MEMORY}, got ${memory}`);
  const range = trustedProxies.find((each) => !isRange(each));
  if (range !== undefined)
    throw invalid(`-trusted-proxies takes IP addresses, and ranges such as 10.0.0.0/8, got ${goQuote(range)}`);
  if (ca?.name && certificatesIn(ca.text).length === 0)
    throw appError('APP_REFUSED', `${ca.name} has no certificate in PEM format.`);
  for (const [flag, key] of QUOTA_FLAGS)
    if ((policy[key] ?? 1) < 1) throw invalid(`-${flag} must be at least 1, got ${policy[key]}`);
  const unknown = policy.trust?.find((each) => !TRUSTS.some((known) => known === each));
  if (unknown !== undefined) throw invalid(`-trust takes ${TRUSTS.join(', ')}, or only none, got ${goQuote(unknown)}`);
}

function isRange(text: string): boolean {
  const [, address = '', bits = '0'] = /^([^/%]+)(?:\/(0|[1-9]\d{0,2}))?$/.exec(text) ?? [];
  return isIP(address) !== 0 && Number(bits) <= (isIP(address) === 4 ? 32 : 128);
}

/**
 * Applies a request to the earlier settings, and adds the namespace. The result is stored as JSON, so another order of
 * its keys would make a new version of the job.
 */
export function settingsFor(
  request: IngressRequest,
  namespace: string,
  { stored, earlier, node }: CurrentIngress,
): IngressSettings {
  const { others, isEnabled } = stored;
  // A namespace that has left the ingress loses its quota and its trust.
  const kept = earlier?.terms?.filter((each) =>
    each.namespace === namespace ? isEnabled : others.includes(each.namespace),
  );
  return {
    email: '',
    server: '',
    ca: '',
    ...earlier,
    ...withoutUndefined(request.settings),
    // The job gets only the certificates, because the file may also hold a key.
    ...(request.ca !== undefined && { ca: certificatesIn(request.ca.text).join('') }),
    ...programOf(request, earlier, node),
    namespaces: [...others, namespace].toSorted(),
    terms: withOverrides(kept, namespace, withoutUndefined(request.policy)),
  };
}

const withoutUndefined = (values: object): object =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));

/**
 * Chooses between Traefik's image and a program on the node.
 * @throws APP_REFUSED if an image is wanted and the node runs no containers
 */
function programOf(
  { image, program }: IngressRequest,
  earlier: IngressSettings | undefined,
  node: Node,
): Pick<IngressSettings, 'driver' | 'source' | 'isDefaultImage' | 'version'> {
  const engine = ['docker', 'podman'].find((each) => node.Drivers?.[each]?.Healthy === true);
  const prefersImage = earlier === undefined ? engine !== undefined : earlier.driver !== 'exec';
  const isImage = image !== undefined || (program === undefined && prefersImage);
  const driver = isImage ? engine : 'exec';
  if (driver === undefined)
    throw appError(
      'APP_REFUSED',
      `The node ${oneLine(node.Name)} runs no containers. Install Traefik there, and pass -program.`,
    );
  const source = image ?? program ?? earlier?.source ?? (isImage ? DEFAULT_IMAGE : 'traefik');
  const isDefaultImage = !isImage
    ? undefined
    : image === undefined && (earlier === undefined || earlier.isDefaultImage);
  return { driver, source, isDefaultImage, version: source === earlier?.source ? earlier.version : undefined };
}

/**
 * Merges changes into the overrides of a namespace. Without changes it returns the list as it is, so the job stays the
 * same.
 */
function withOverrides(
  all: PolicyOverrides | undefined,
  namespace: string,
  changes: object,
): PolicyOverrides | undefined {
  if (Object.keys(changes).length === 0) return all;
  const own = { namespace, ...all?.find((each) => each.namespace === namespace), ...changes };
  return [...(all ?? []).filter((each) => each.namespace !== namespace), own];
}
