import * as v from 'valibot';

/** The key in the meta of the ingress whose value is its settings, as JSON. */
export const INGRESS_META = 'steppe_ingress';

/** How much of the ingress a namespace may use, unless the operator sets another share. */
export const DEFAULT_QUOTA = { routes: 1_000, tagsKib: 1_024, domains: 1_500, orders: 20 } as const;
export type IngressQuota = Readonly<Record<keyof typeof DEFAULT_QUOTA, number>>;

/** What the operator can trust the tags of a namespace with, beyond the options that are harmless. */
export const TRUSTS = ['forwardauth', 'all'] as const;

const AMOUNT = v.optional(v.pipe(v.number(), v.integer(), v.minValue(1)));

/** What the operator has set for namespaces, in the settings of the ingress. */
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

export function namespacePolicyOf(all: PolicyOverrides, namespace: string): NamespacePolicy {
  const own = all.find((each) => each.namespace === namespace);
  return {
    routes: own?.routes ?? DEFAULT_QUOTA.routes,
    tagsKib: own?.tagsKib ?? DEFAULT_QUOTA.tagsKib,
    domains: own?.domains ?? DEFAULT_QUOTA.domains,
    orders: own?.orders ?? DEFAULT_QUOTA.orders,
    trust: own?.trust ?? [],
  };
}
