import type { MappedClaims } from './mapped-claims.js';

/** The variables of a template; `undefined` for a mapped claim that is absent. */
export type Variables = ReadonlyMap<string, string | undefined>;

/** An escaped `${`, or an interpolation, which may lack its closing brace. */
const PLACEHOLDER = /\$\$\{|\$\{([^}]*)(\}?)/g;

export const claimVariables = ({ value }: MappedClaims): Variables =>
  new Map([...value].map(([name, text]) => [`value.${name}`, text]));

export const tokenNameVariables = (
  { name, type }: { readonly name: string; readonly type: string },
  claims: MappedClaims,
): Variables => new Map([...claimVariables(claims), ['auth_method_name', name], ['auth_method_type', type]]);

/** Why a template cannot be filled in, as `LINE:COLUMN: …`. */
export function templateProblem(template: string, variables: Variables): string | undefined {
  for (const { 1: inside, 2: brace, index } of template.matchAll(PLACEHOLDER)) {
    if (inside === undefined) continue;
    const place = `1:${index + '${'.length + inside.length - inside.trimStart().length + 1}`;
    if (brace === '') return `${place}: missing closing brace`;
    if (!variables.has(inside.trim())) return `${place}: unknown variable accessed: ${inside.trim()}`;
  }
  return undefined;
}

/** Fills in a template in one pass, so that values are never read as templates. */
export const fillTemplate = (template: string, valueOf: (name: string) => string): string =>
  template.replace(PLACEHOLDER, (_, inside: string | undefined) =>
    inside === undefined ? '${' : valueOf(inside.trim()),
  );
