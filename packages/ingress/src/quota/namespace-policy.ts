import * as v from 'valibot';

/** The key in the meta of the ingress whose value is its settings, as JSON. */
export const INGRESS_META = 'steppe_ingress';

/** How much of the ingress a namespace may use, unless the operator sets another share. */
export const DEFAULT_SHARE = { routes: 1_000, tagsKib: 1_024, domains: 1_500, orders: 20 } as const;
export type IngressShare = Readonly<Record<keyof typeof DEFAULT_SHARE, number>>;

/** What the operator can trust the tags of a namespace with, beyond the options that are harmless. */
export const TRUSTS = ['forwardauth', 'all'] as const;

const AMOUNT = v.optional(v.pipe(v.number(), v.integer(), v.minValue(1)));

/** What the operator has set for namespaces, in the settings of the ingress. */
export const NAMESPACE_TERMS = v.array(
  v.object({
    namespace: v.string(),
    routes: AMOUNT,
    tagsKib: AMOUNT,
    domains: AMOUNT,
    orders: AMOUNT,
    trust: v.optional(v.array(v.string())),
  }),
);
export type NamespaceTerms = v.InferOutput<typeof NAMESPACE_TERMS>;

/** The quota of a namespace, and what its tags are trusted with. */
export type NamespacePolicy = IngressShare & { readonly trust: readonly string[] };

export function termsOf(all: NamespaceTerms, namespace: string): NamespacePolicy {
  const own = all.find((each) => each.namespace === namespace);
  return {
    routes: own?.routes ?? DEFAULT_SHARE.routes,
    tagsKib: own?.tagsKib ?? DEFAULT_SHARE.tagsKib,
    domains: own?.domains ?? DEFAULT_SHARE.domains,
    orders: own?.orders ?? DEFAULT_SHARE.orders,
    trust: own?.trust ?? [],
  };
}
