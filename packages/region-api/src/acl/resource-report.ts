import type { AclResource } from '@steppe/acl';
import { storedResourceRules } from '@steppe/acl/internal';
import type { Logger, Phase, Startable } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { ACL_POLICIES } from '@steppe/state/internal';
import { isSteppeError } from '@steppe/values';

interface ResourceReportDeps {
  readonly resources: readonly AclResource[];
  readonly state: StateStore;
  readonly logger: Logger;
}

/**
 * Logs which stored policies have rules for the resources that extensions add. These rules had no effect while the
 * extension was absent, and may have been written for another version of it.
 */
export class ResourceReport implements Startable {
  readonly name = 'acl-resources';
  readonly phase: Phase = 'work';
  readonly #deps: ResourceReportDeps;

  constructor(deps: ResourceReportDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    for (const resource of this.#deps.resources) this.#report(resource);
  }

  async stop(): Promise<void> {}

  #report(resource: AclResource): void {
    const { state, logger } = this.#deps;
    const names: string[] = [];
    for (const { name, rules: text } of state.snapshot().rows(ACL_POLICIES)) {
      const rules = rulesIn(text, resource);
      if (rules.length > 0) names.push(name);
      const problem = rules.find((rule) => rule.problem !== undefined)?.problem;
      if (problem === undefined) continue;
      logger.warn('invalid rule in a stored policy denies its label', {
        policy: name,
        line: problem.at.line,
        error: problem.text,
      });
    }
    if (names.length === 0) return;
    logger.info('stored policies apply to an added resource', { resource: resource.name, policies: names.join(', ') });
  }
}

function rulesIn(text: string, resource: AclResource): ReturnType<typeof storedResourceRules> {
  try {
    return storedResourceRules(resource, text);
  } catch (error) {
    // Such a policy grants nothing, and is reported when a token uses it.
    if (isSteppeError(error, 'HCL_SYNTAX')) return [];
    throw error;
  }
}
