import type { AclPolicy } from '@steppe/domain';
import { errorMessage } from '@steppe/values';
import { requestInvalid } from '../errors.js';
import { parsePolicy } from '../language/parse-policy.js';
import { portableRules } from '../language/portable-rules.js';
import type { AclResource } from '../language/resource.js';
import { hashPolicy } from './content-hash.js';
import { invalidName, isTooLong, OBJECT_NAME, problemList } from './problems.js';

/** Lists every problem of a policy that is to be written. @param resources - those that extensions add */
function policyProblems(
  { name, rules, description, jobAcl }: AclPolicy,
  resources: readonly AclResource[] = [],
): readonly string[] {
  const problems: string[] = [];
  if (!OBJECT_NAME.test(name)) problems.push(invalidName(name));
  try {
    parsePolicy(rules, { isStrict: true, resources });
    const stored = portableRules(rules, resources);
    // The stored text must be readable without the resources, and within the size limit.
    if (stored !== rules) parsePolicy(stored);
  } catch (error) {
    problems.push(`failed to parse rules: ${errorMessage(error)}`);
  }
  if (isTooLong(description)) problems.push('description longer than 256');
  if (jobAcl !== undefined) {
    if (jobAcl.jobId !== '' && jobAcl.namespace === '') problems.push('namespace must be set to set job ID');
    if (jobAcl.group !== '' && jobAcl.jobId === '') problems.push('job ID must be set to set group');
    if (jobAcl.task !== '' && jobAcl.group === '') problems.push('group must be set to set task');
  }
  return problems;
}

/**
 * Prepares a new or updated policy for storage.
 * @param resources - those that extensions add; a policy with only their blocks gets a built-in rule that has no effect
 * @throws ACL_REQUEST_INVALID listing every problem
 */
export function preparePolicy(
  input: AclPolicy,
  existing: AclPolicy | undefined,
  resources: readonly AclResource[] = [],
): AclPolicy {
  const problems = policyProblems(input, resources);
  if (problems.length > 0) throw requestInvalid(`policy 0 invalid: ${problemList(problems)}`);
  const policy = { ...input, rules: portableRules(input.rules, resources) };
  return { ...policy, hash: hashPolicy(policy), createIndex: existing?.createIndex ?? 0, modifyIndex: 0 };
}

/**
 * Prepares a policy that Nomad has stored. Its earlier versions accept unknown and repeated blocks, and refusing such a
 * policy would change the rights of its tokens.
 * @throws ACL_REQUEST_INVALID, ACL_POLICY_INVALID
 */
export function prepareImportedPolicy(
  input: AclPolicy,
  existing: AclPolicy | undefined,
  resources: readonly AclResource[],
): AclPolicy {
  if (policyProblems(input, resources).length === 0) return preparePolicy(input, existing, resources);
  const policy = { ...preparePolicy({ ...input, rules: '' }, existing), rules: parsePolicy(input.rules).raw };
  return { ...policy, hash: hashPolicy(policy) };
}
