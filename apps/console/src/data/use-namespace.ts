import { useQuery } from './use-query.js';

/** The single namespace that the address names, as a list's filter or as the proposal for a new object. */
export function useNamespace(): string | undefined {
  const [{ namespace }] = useQuery();
  return namespace === '*' ? undefined : namespace;
}

/** Returns a function that carries the page's namespace over to the form for a new object. */
export function useLinksInNamespace(): (path: string) => string {
  const namespace = useNamespace();
  return (path) => (namespace === undefined ? path : `${path}?${new URLSearchParams({ namespace }).toString()}`);
}
