import { isJsonDocument } from '@steppe/hcl/internal';
import { hasBuiltInRules, parsePolicy } from './parse-policy.js';
import type { AclResource } from './resource.js';

/**
 * Adds a built-in rule that has no effect to a policy that has only blocks of added resources. Agents that do not know
 * these resources, including Nomad, cannot parse such a policy, and would deny everything to its
 * tokens. All lines keep their numbers.
 * @throws ACL_POLICY_INVALID
 */
export function portableRules(text: string, resources: readonly AclResource[]): string {
  if (text === '' || resources.length === 0 || hasBuiltInRules(parsePolicy(text, { resources }))) return text;
  if (isJsonDocument(text)) return text.replace('{', '{"operator": {}, ');
  return `${text.trimEnd()}\n\n# Grants nothing. Agents without the extension need one rule that they know.\noperator {}\n`;
}
