/** The tab that lists each kind of ACL object. */
const TABS = { token: 'tokens', policy: 'policies', role: 'roles', method: 'methods', rule: 'rules' } as const;

export type AccessKind = keyof typeof TABS;

export const KIND_NAMES: Readonly<Record<AccessKind, string>> = {
  token: 'token',
  policy: 'policy',
  role: 'role',
  method: 'auth method',
  rule: 'binding rule',
};

export const ACCESS_KINDS = Object.keys(TABS) as readonly AccessKind[];

export const kindOfTab = (tab: string): AccessKind | undefined => ACCESS_KINDS.find((kind) => TABS[kind] === tab);

/** The query parameters that select a form of the page. */
export const FORM_KEYS: readonly string[] = ['tab', 'new', ...ACCESS_KINDS];

/** The address of the list of a kind. */
export const accessListLink = (kind: AccessKind): string => `/access?tab=${TABS[kind]}`;

/** The address of a token by its accessor ID, of a policy or auth method by its name, or of a role or binding rule by its ID. */
export const accessLink = (kind: AccessKind, id: string): string =>
  `${accessListLink(kind)}&${kind}=${encodeURIComponent(id)}`;

/** The address of the form for a new one. */
export const newAccessLink = (kind: AccessKind): string => `${accessListLink(kind)}&new=${kind}`;
