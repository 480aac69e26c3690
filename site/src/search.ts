// The options of MiniSearch. VitePress sends these functions to the browser as text, so they can use nothing outside of them.

/** Words without their endings, so that "restoring backups" finds "restore a backup". */
function tokenize(text: string, field?: string): readonly string[] {
  const common =
    /^(?:.|an|and|are|as|at|be|by|can|do|does|for|from|has|have|how|if|in|is|it|its|my|of|on|or|so|that|the|their|this|to|what|when|which|with|you|your)$/;
  const words = text
    .toLowerCase()
    .replaceAll(/&#?\w+;/g, ' ')
    .split(/[^\p{L}\p{N}_]+/u);
  // What users call things, and what the manual calls them. Only a query has no field.
  const synonyms = new Map([
    ['alert', 'notification'],
    ['cron', 'periodic'],
    ['docker', 'container'],
    ['env', 'environment'],
    ['log', 'output'],
    ['rollback', 'revert'],
    ['ssl', 'tls'],
    ['sso', 'oidc'],
  ]);
  return words
    .flatMap((word) => [word, (field === undefined && synonyms.get(word.replace(/s$/, ''))) || ''])
    .filter((word) => word !== '' && !common.test(word))
    .map((word) =>
      word
        .replace(/(?<=.{2}[^sup])s$|(?<=.{3}p)s$(?<!https)/, '')
        .replace(/(?<=.{3})(?:ing|ed)$|(?<=.{5})ment$/, '')
        .replace(/(?<=.{3})[ey]$|(?<=.{3})ie$|(?<=.{2}([gnpt]))\1$/, ''),
    );
}

/** Guides come before the reference, and that before the history and the internals. A page comes before its sections. */
function boostDocument(id: string, _term: string, stored?: { readonly titles: readonly string[] }): number {
  const weights: readonly (readonly [RegExp, number])[] = [
    [/\/docs\/(?:start|jobs|operating)\//, 1],
    [/\/docs\/(?:concepts|extending|alone)\/|-api\.html/, 0.8],
    [/\/docs\/(?:internals|design|benchmarks)|\/differences\.html|\/[A-Z]+\.html/, 0.25],
  ];
  return (weights.find(([pattern]) => pattern.test(id))?.[1] ?? 0.45) * (stored?.titles.length === 0 ? 1.5 : 1);
}

export const MINI_SEARCH = {
  options: { tokenize },
  searchOptions: {
    boost: { title: 3, titles: 1.5, text: 1 },
    boostDocument,
    // Only the last word may be unfinished.
    prefix: (_term: string, position: number, terms: readonly string[]): boolean => position === terms.length - 1,
    fuzzy: (term: string): number => (term.length > 5 ? 1 : 0),
    weights: { prefix: 0.2, fuzzy: 0.1 },
  },
};

/** The part of a page that is searched. Source files, measurements and lists of fields would bury the guides. */
export function searchedPart(path: string, html: string): string {
  if (!path.endsWith('.md') || /^(?:bench\/results|test)\/|^docs\/(?:reference\/routes\/)?README/.test(path)) return '';
  const text = path.startsWith('docs/reference/routes/') ? html.replaceAll(/<table[^]*?<\/table>/g, '') : html;
  return text.replaceAll(/<span class="(?:lang|copied-text)"[^<]*<\/span>/g, '');
}
