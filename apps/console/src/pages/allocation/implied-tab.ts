const PARAMETERS = {
  terminal: ['terminal', 'program', 'action'],
  files: ['path'],
  logs: ['log', 'output'],
} as const;

/** The tab that an address names, or else the one that its other parameters belong to. */
export const impliedTab = (query: Readonly<Partial<Record<string, string>>>): string | undefined =>
  query['tab'] ?? Object.entries(PARAMETERS).find(([, names]) => names.some((name) => name in query))?.[0];
