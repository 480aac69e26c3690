import type { Job } from '@steppe/api';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import * as v from 'valibot';
import { INGRESS_META, POLICY_OVERRIDES } from '../quota/namespace-policy.js';

/** The name of its job, namespace, service and policy. With a namespace of its own, those who deploy cannot reach its keys. */
export const INGRESS = INGRESS_JOB.id;
export const CERTIFICATES = 'certificates';
export const DEFAULT_READ_TIMEOUT = '5m';
/** In MiB, for 10,000 idle WebSockets. */
export const DEFAULT_MEMORY = 1_536;

const SETTINGS = v.object({
  /** Those whose domains it serves. */
  namespaces: v.array(v.string()),
  driver: v.string(),
  /** An image, or a program on the node. */
  source: v.string(),
  /** Whether Steppe has chosen the image, and may raise it. 0.5.0 has not recorded that. */
  isDefaultImage: v.optional(v.boolean()),
  /** What that Traefik has printed when it was tried. */
  version: v.optional(v.string()),
  /** Counts the updates of Traefik, because another one can have the same path or tag. */
  updates: v.optional(v.number()),
  email: v.string(),
  /** The URL of the ACME directory; empty for Let's Encrypt. */
  server: v.string(),
  /** The CA of that server, in PEM. */
  ca: v.string(),
  readTimeout: v.optional(v.string()),
  responseTimeout: v.optional(v.string()),
  trustedProxies: v.optional(v.array(v.string())),
  requestLog: v.optional(v.boolean()),
  /** In MiB, if the user has chosen it. */
  memory: v.optional(v.number()),
  grants: v.optional(v.array(v.object({ domain: v.string(), namespace: v.string(), app: v.string() }))),
  terms: v.optional(POLICY_OVERRIDES),
  /** Its upload. Earlier releases have also stored an ingress without one, which the next change gives one. */
  controller: v.optional(
    v.object({
      source: v.string(),
      module: v.string(),
      /** Missing in that of 0.5.0, which needs a task that today's jobs lack. Every change replaces such a controller. */
      isIssuer: v.optional(v.boolean()),
    }),
  ),
});

export type IngressSettings = v.InferOutput<typeof SETTINGS>;
/** The settings with which a job is written, which always have a controller. */
export type NewSettings = IngressSettings & { readonly controller: NonNullable<IngressSettings['controller']> };

/** `undefined` if it is not an ingress. */
export const ingressSettingsOf = (job: Job | undefined): IngressSettings | undefined =>
  tryDecodeJson(SETTINGS, job?.Meta?.[INGRESS_META] ?? '');

export const servedBy = (job: Job | undefined): readonly string[] =>
  job?.Stop === false ? (ingressSettingsOf(job)?.namespaces ?? []) : [];
