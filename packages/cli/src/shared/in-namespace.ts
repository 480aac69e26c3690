/**
 * The namespace parameter for a request by UUID, which overrides the client's default, such as `*`. The generated types omit it
 * because Steppe's agents do not need it there.
 */
export const inNamespace = (namespace: string | undefined): { readonly namespace?: string } =>
  namespace === undefined ? {} : { namespace };
