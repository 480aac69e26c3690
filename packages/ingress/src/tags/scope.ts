/** The namespace whose tags are being read. */
export interface TagScope {
  readonly namespace: string;
  /** The values of `steppe ingress enable -trust` for this namespace. */
  readonly trust: readonly string[];
  /** Makes a name unique among all namespaces. */
  readonly qualify: (namespace: string, name: string) => string;
}

/** Receives a sentence about a tag that is changed or ignored, but does not disable its router or definition. */
export type Note = (text: string) => void;

/** Whether the operator trusts a namespace with a feature. Trust in `all` includes every other feature. */
export const isTrusted = ({ trust }: Pick<TagScope, 'trust'>, feature = 'all'): boolean =>
  trust.includes('all') || trust.includes(feature);

/** The end of a message that tells the operator how to grant trust. */
export const needsTrust = (feature: string): string => `needs \`steppe ingress enable -trust=${feature}\``;
