import type { Job } from '@steppe/api';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import * as v from 'valibot';
import { INGRESS_META, POLICY_OVERRIDES } from '../quota/namespace-policy.js';

/**
 * The name of the ingress's job, namespace, service and ACL policy. Its own namespace keeps its keys out of the reach
 * of those who deploy apps.
 */
export const INGRESS = INGRESS_JOB.id;
/** The name of the ingress's volume. */
export const CERTIFICATES = 'certificates';
export const DEFAULT_READ_TIMEOUT = '5m';
/** The memory of the proxy in MiB, which is enough for 10,000 idle WebSockets. */
export const DEFAULT_MEMORY = 1_536;

const SETTINGS = v.object({
  /** The namespaces whose domains the ingress serves. */
  namespaces: v.array(v.string()),
  driver: v.string(),
  /** Traefik's image, or the name or path of its program on the node. */
  source: v.string(),
  /** Whether Steppe has chosen the image, and so may replace it with a newer one. 0.5.0 did not record this. */
  isDefaultImage: v.optional(v.boolean()),
  /** The version that Traefik printed when it was last tried. */
  version: v.optional(v.string()),
  /**
   * Counts the updates of Traefik. A new release can have the same path or tag, and only a change of the job restarts
   * it.
   */
  updates: v.optional(v.number()),
  email: v.string(),
  /** The URL of the ACME directory; empty for Let's Encrypt. */
  server: v.string(),
  /** The CA of the ACME server, in PEM. */
  ca: v.string(),
  readTimeout: v.optional(v.string()),
  responseTimeout: v.optional(v.string()),
  trustedProxies: v.optional(v.array(v.string())),
  requestLog: v.optional(v.boolean()),
  /** The memory of the proxy in MiB, if the operator has chosen it. */
  memory: v.optional(v.number()),
  /** The permissions from `steppe ingress allow`. */
  grants: v.optional(v.array(v.object({ domain: v.string(), namespace: v.string(), app: v.string() }))),
  /** The quotas and the trust that the operator has set for single namespaces. */
  terms: v.optional(POLICY_OVERRIDES),
  /** The uploaded controller. An ingress of an earlier release may have none, and gets one with its next change. */
  controller: v.optional(
    v.object({
      source: v.string(),
      module: v.string(),
      /**
       * Whether the controller orders certificates itself. That of 0.5.0 does not, and needs a task that today's job
       * lacks, so every change replaces it.
       */
      isIssuer: v.optional(v.boolean()),
      /** Whether it reads the counters of the proxy. That of 0.6.0 does not, and unread counters would pile up. */
      countsRequests: v.optional(v.boolean()),
    }),
  ),
});

export type IngressSettings = v.InferOutput<typeof SETTINGS>;
/** The settings with which a job is written, which always have a controller. */
export type NewSettings = IngressSettings & { readonly controller: NonNullable<IngressSettings['controller']> };

/** The settings that a job stores; `undefined` if it is not an ingress. */
export const ingressSettingsOf = (job: Job | undefined): IngressSettings | undefined =>
  tryDecodeJson(SETTINGS, job?.Meta?.[INGRESS_META] ?? '');

/** The namespaces that an ingress serves. A stopped one serves none. */
export const servedBy = (job: Job | undefined): readonly string[] =>
  job?.Stop === false ? (ingressSettingsOf(job)?.namespaces ?? []) : [];
