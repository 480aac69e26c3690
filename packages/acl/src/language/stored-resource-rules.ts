import { readPolicyDocument } from './policy-document.js';
import type { AclResource } from './resource.js';
import { resourceRules, type ResourceRule } from './resource-rules.js';

/** The rules for an added resource in a text that `parsePolicy` accepts. Blocks without a label apply to no name. */
export function storedResourceRules(resource: AclResource, text: string, source?: string): readonly ResourceRule[] {
  return resourceRules(resource, readPolicyDocument(text, false).written, source).filter(({ name }) => name !== '');
}
