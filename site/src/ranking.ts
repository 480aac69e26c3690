// The order of the results of a search. This module runs in the browser.
import type { Index, Result } from 'minisearch';

/** The place where the reference defines a name, in the shape in which VitePress shows a result. */
export interface Definition {
  readonly id: string;
  readonly title: string;
  readonly titles: readonly string[];
  /** What a reader may type for it, the most exact first. */
  readonly names: readonly string[];
}

/** A flag such as `-json` has dozens of definitions, which would push the guides out of the list. */
const MOST_DEFINITIONS = 5;

/** Tasks as readers know them from other tools, with the manual's words for them, which no synonym of one word could give. */
const REWORDINGS: readonly (readonly [RegExp, string])[] = [
  [
    /\b(?:exec|shell|ssh|command) in(?:to|side)? (?:\w+ ){0,2}(?:container|task|alloc|pod)|\b(?:docker|podman|kubectl) exec/i,
    'alloc exec',
  ],
  [/^(?=.*\bleak)(?=.*\b(?:memory|worker|agent|server))/i, 'slow stuck growing agent'],
  [
    /^(?=.*\b(?:mov|migrat))(?=.*\b(?:another|new|other|larger|bigger) (?:machine|server|host))/i,
    'replacing a machine',
  ],
  [/^(?=.*\b(?:job|alloc|task))(?=.*\b(?:pending|queued|unschedulable))/i, 'job is not placed'],
];

/** Definitions come first. They are looked up by name, because an index of words cannot tell `-job` from "job". */
export function search(
  index: Index,
  definitions: readonly Definition[],
  query: string,
): readonly { readonly id: string }[] {
  const found = lookUp(definitions, query).slice(0, MOST_DEFINITIONS);
  const reworded = REWORDINGS.filter(([pattern]) => pattern.test(query)).flatMap(([, words]) =>
    search(index, definitions, words).slice(0, 1),
  );
  const results = [...found, ...reworded, ...rankPages(index.search(query))];
  return results.filter((result) => result === results.find(({ id }) => id === result.id));
}

function lookUp(definitions: readonly Definition[], query: string): readonly Definition[] {
  const typed = normalize(
    query
      .trim()
      .replaceAll(/\s+/g, ' ')
      .replace(/^(?:steppe|nomad) /, ''),
  );
  const having = (fits: (name: string) => boolean): readonly Definition[] =>
    definitions
      .map((definition) => ({ definition, rank: definition.names.findIndex((name) => fits(normalize(name))) }))
      .filter(({ rank }) => rank >= 0)
      .sort((a, b) => a.rank - b.rank)
      .map(({ definition }) => definition);
  const exact = having((name) => name === typed || name === typed.toLowerCase());
  // The beginning of a name is enough only if it cannot be an ordinary word.
  return exact.length > 0 || !/^-|[_./]/.test(typed) ? exact : having((name) => name.startsWith(typed));
}

/** Drops what readers type in many ways: a second dash, the value of a flag or key, a query string, and the names of parameters. */
const normalize = (name: string): string =>
  name
    .replace(/(?<=^| )--/, '-')
    .replace(/ ?[=?].*/, '')
    .replaceAll(/(?<=\/)[{:<][^/]+/g, '{}');

/** Keeps the best section of each page, because the sections of one page would fill the list. Each further one adds ever less to its score. */
function rankPages(sections: readonly Result[]): readonly Result[] {
  const pages = new Map<string, { best: Result; score: number; weight: number }>();
  for (const section of sections) {
    const path = section.id.replace(/#.*/, '');
    const { best = section, score = 0, weight = 1 } = pages.get(path) ?? {};
    pages.set(path, { best, score: score + section.score * weight, weight: weight / 3 });
  }
  return [...pages.values()].sort((a, b) => b.score - a.score).map(({ best }) => best);
}
