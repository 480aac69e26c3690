/** The tab that lists each kind of ACL object. */
const TABS = { token: 'tokens', policy: 'policies', role: 'roles' } as const;

export type AccessKind = keyof typeof TABS;

/** The address of the list of a kind. */
const accessListLink = (kind: AccessKind): string => `/access?tab=${TABS[kind]}`;

/** The address of a token by its accessor ID, of a policy by its name, or of a role by its ID. */
export const accessLink = (kind: AccessKind, id: string): string =>
  `${accessListLink(kind)}&${kind}=${encodeURIComponent(id)}`;

/** The address of the form for a new one. */
export const newAccessLink = (kind: AccessKind): string => `${accessListLink(kind)}&new=${kind}`;
