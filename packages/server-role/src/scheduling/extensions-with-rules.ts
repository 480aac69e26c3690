import type { LoadedExtension, PlacementRule } from '@steppe/extension';
import { isolatedPlacementRules, type ExtensionSource } from '@steppe/extension/internal';
import { silentLogger, type Clock, type Random } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';

/** Names the rules that threads would get wrong, and why. */
type Obstacle = { readonly rules: string; readonly reason: string };

/** Finds the extensions from which threads get the server's placement rules, by resolving each as a thread would. */
export function extensionsWithRules(
  rules: readonly PlacementRule[],
  extensions: readonly LoadedExtension[],
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): { readonly extensions: readonly ExtensionSource[] } | { readonly obstacle: Obstacle } {
  const sources: ExtensionSource[] = [];
  const found: PlacementRule[] = [];
  const problems: string[] = [];
  for (const { modules, ...source } of extensions) {
    try {
      const own = isolatedPlacementRules({ name: source.name, modules }, { clock, random, logger: silentLogger });
      if (own.length > 0) sources.push(source);
      found.push(...own);
    } catch (error) {
      problems.push(`extension "${source.name}": ${errorMessage(error).split('\n')[0]}`);
    }
  }
  const different = [...missingIn(found, rules), ...missingIn(rules, found)].map(({ name }) => name);
  if (different.length === 0) return { extensions: sources };
  const reason = problems.join('; ') || 'only rules that an extension binds can be sent to a thread';
  return { obstacle: { rules: [...new Set(different)].join(', '), reason } };
}

function missingIn(present: readonly PlacementRule[], wanted: readonly PlacementRule[]): readonly PlacementRule[] {
  const known = new Set(present.map(fingerprint));
  return wanted.filter((rule) => !known.has(fingerprint(rule)));
}

/** Includes the code, because a later module may have replaced a rule with another of the same name. */
const fingerprint = (rule: PlacementRule): string =>
  [rule.name, rule.appliesTo?.toString(), rule.isFeasible?.toString(), rule.score?.toString()].join('\0');
