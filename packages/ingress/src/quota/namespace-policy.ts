// What the operator allows each namespace: a quota, and trust in its tags. The API and messages call the quota a share.
import * as v from 'valibot';

/** The key in the `meta` of the ingress's job that holds its settings as JSON. */
export const INGRESS_META = 'steppe_ingress';

/** The quota of a namespace for which the operator has set no other. `orders` counts new certificates per hour. */
export const DEFAULT_QUOTA = { routes: 1_000, tagsKib: 1_024, domains: 1_500, orders: 20 } as const;
export type IngressQuota = Readonly<Record<keyof typeof DEFAULT_QUOTA, number>>;

/** The values of `-trust`. Each lets the tags of a namespace do more than the allow list of options permits. */
export const TRUSTS = ['forwardauth', 'all'] as const;

const AMOUNT = v.optional(v.pipe(v.number(), v.integer(), v.minValue(1)));

/** The values that the operator has set for single namespaces. The settings of the ingress store them as `terms`. */
export const POLICY_OVERRIDES = v.array(
  v.object({
    namespace: v.string(),
    routes: AMOUNT,
    tagsKib: AMOUNT,
    domains: AMOUNT,
    orders: AMOUNT,
    trust: v.optional(v.array(v.string())),
  }),
);
export type PolicyOverrides = v.InferOutput<typeof POLICY_OVERRIDES>;

/** The quota of a namespace, and what its tags are trusted with. */
export type NamespacePolicy = IngressQuota & { readonly trust: readonly string[] };

/** Completes the overrides of a namespace with the defaults. */
export function namespacePolicyOf(overrides: PolicyOverrides, namespace: string): NamespacePolicy {
  const own = overrides.find((each) => each.namespace === namespace);
  return {
    routes: own?.routes ?? DEFAULT_QUOTA.routes,
    tagsKib: own?.tagsKib ?? DEFAULT_QUOTA.tagsKib,
    domains: own?.domains ?? DEFAULT_QUOTA.domains,
    orders: own?.orders ?? DEFAULT_QUOTA.orders,
    trust: own?.trust ?? [],
  };
}
