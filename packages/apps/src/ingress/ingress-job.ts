import type { Job } from '@steppe/api';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import * as v from 'valibot';
import { attributes, block, named } from '../jobs/hcl-text.js';

/** The name of its job, namespace, service and policy. With a namespace of its own, those who deploy cannot reach its keys. */
export const INGRESS = INGRESS_JOB.id;
export { INGRESS_JOB };
export const CERTIFICATES = 'certificates';
export const TASK = 'traefik';
const META_KEY = 'steppe_ingress';

const SETTINGS = v.object({
  /** Those whose domains it serves. */
  namespaces: v.array(v.string()),
  driver: v.string(),
  /** An image, or a program on the node. */
  source: v.string(),
  email: v.string(),
  /** The URL of the ACME directory; empty for Let's Encrypt. */
  server: v.string(),
  /** The CA of that server, in PEM. */
  ca: v.string(),
});

export type IngressSettings = v.InferOutput<typeof SETTINGS>;

/** `undefined` if it is not an ingress. */
export const ingressSettingsOf = (job: Job | undefined): IngressSettings | undefined =>
  tryDecodeJson(SETTINGS, job?.Meta?.[META_KEY] ?? '');

export const servedBy = (job: Job | undefined): readonly string[] =>
  job?.Stop === false ? (ingressSettingsOf(job)?.namespaces ?? []) : [];

/** Reading services needs `read-job`. */
export const policyText = (namespaces: readonly string[]): string =>
  `${namespaces.map((name) => named('namespace', name, attributes({ capabilities: ['read-job'] }))).join('\n\n')}\n`;

export function ingressText(
  settings: IngressSettings,
  { autoRevert, volume }: { readonly autoRevert: boolean; readonly volume: string },
): string {
  const { namespaces, driver, source, email, server, ca } = settings;
  const acme = '--certificatesResolvers.acme.acme';
  const args = [
    '--global.checkNewVersion=false',
    '--log.noColor=true',
    '--entryPoints.web.address=:80',
    '--entryPoints.web.http.redirections.entryPoint.to=websecure',
    '--entryPoints.websecure.address=:443',
    '--entryPoints.websecure.asDefault=true',
    '--entryPoints.websecure.http.tls.certResolver=acme',
    `${acme}.storage=/certificates/acme.json`,
    `${acme}.httpChallenge.entryPoint=web`,
    ...(email === '' ? [] : [`${acme}.email=${email}`]),
    ...(server === '' ? [] : [`${acme}.caServer=${server}`]),
    ...(ca === '' ? [] : [`${acme}.caCertificates=/local/acme-ca.pem`]),
    '--providers.nomad.endpoint.address=${NOMAD_UNIX_ADDR}',
    `--providers.nomad.namespaces=${namespaces.join(',')}`,
    '--providers.nomad.exposedByDefault=false',
    '--providers.nomad.watch=true',
  ];
  const config = driver === 'exec' ? { command: source, args } : { image: source, network_mode: 'host', args };
  const group = named(
    'group',
    'proxy',
    block(
      'update',
      attributes({ min_healthy_time: '3s', healthy_deadline: '3m', progress_deadline: '0s', auto_revert: autoRevert }),
    ),
    block('restart', attributes({ attempts: 2, interval: '1m', delay: '1s' })),
    block(
      'network',
      block('port "http"', attributes({ static: 80 })),
      block('port "https"', attributes({ static: 443 })),
    ),
    block(
      'service',
      attributes({ name: INGRESS, provider: 'nomad', port: 'https' }),
      block('check', attributes({ type: 'tcp', interval: '2s', timeout: '2s' })),
    ),
    named(
      'volume',
      CERTIFICATES,
      attributes({
        type: 'host',
        source: volume,
        access_mode: 'single-node-multi-writer',
        attachment_mode: 'file-system',
      }),
    ),
    named(
      'task',
      TASK,
      // Traefik gives open requests 10 seconds.
      attributes({ driver, kill_timeout: '15s' }),
      block('identity', attributes({ env: true })),
      block('config', attributes(config)),
      block('volume_mount', attributes({ volume: CERTIFICATES, destination: '/certificates' })),
      ca === '' ? '' : block('template', attributes({ destination: 'local/acme-ca.pem', data: ca })),
      block('resources', attributes({ cpu: 200, memory: 256 })),
    ),
  );
  return `${named('job', INGRESS, attributes({ namespace: INGRESS, priority: 80 }), block('meta', attributes({ [META_KEY]: JSON.stringify(settings) })), group)}\n`;
}
