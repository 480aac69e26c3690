import type { BindingRule, BindingRuleChange } from '@steppe/domain/internal';
import type { Indexed } from '@steppe/state';
import { AUTH_METHODS, BINDING_RULES } from '@steppe/state/internal';
import { nowNs } from '../acl/acl-clock.js';
import { grantsManagement, requireOtherManager } from '../acl/last-manager.js';
import { requireHash } from '../check-and-set.js';
import { regionError } from '../errors.js';
import type { WriterDeps, Written } from './auth-methods.js';

/** Writes binding rules. */
export class BindingRules {
  readonly #deps: WriterDeps;

  constructor(deps: WriterDeps) {
    this.#deps = deps;
  }

  /**
   * Adds a rule, or changes the one with the same id.
   * @throws ACL_REQUEST_INVALID, ACL_LAST_MANAGEMENT_TOKEN, CAS_CONFLICT, and what a transaction throws
   */
  async upsert(change: BindingRuleChange, expectedHash?: string): Promise<Written<BindingRule>> {
    const { prepareRule } = await import('./prepare-rule.js');
    const { ruleWarnings, unknownKeyWarnings } = await import('./warnings.js');
    const { state, clock, logger } = this.#deps;
    const { index, value: written } = await state.transact((tx) => {
      const before = tx.get(BINDING_RULES, change.id);
      requireHash('binding rule', before, expectedHash);
      const rule = prepareRule(change, tx, nowNs(clock));
      const method = tx.get(AUTH_METHODS, rule.authMethod);
      if (before !== undefined && !grantsManagement(rule, method))
        requireOtherManager(tx, { rules: [before] }, nowNs(clock));
      if (rule !== before) tx.put(BINDING_RULES, rule);
      return { id: rule.id, warnings: method === undefined ? [] : ruleWarnings(rule, method, { before, reader: tx }) };
    });
    const { id } = written;
    const warnings = [...unknownKeyWarnings(change.unknownKeys, 'the rule'), ...written.warnings];
    const value = state.snapshot().get(BINDING_RULES, id);
    // The rule was deleted concurrently.
    if (value === undefined) throw regionError('ACL_BINDING_RULE_GONE');
    for (const warning of warnings) logger.warn(warning, { binding_rule: id });
    return { index, value, warnings };
  }

  /** @throws ACL_BINDING_RULE_GONE, ACL_LAST_MANAGEMENT_TOKEN */
  delete(id: string): Promise<Indexed<void>> {
    return this.#deps.state.transact((tx) => {
      const rule = tx.get(BINDING_RULES, id);
      if (rule !== undefined) requireOtherManager(tx, { rules: [rule] }, nowNs(this.#deps.clock));
      if (!tx.delete(BINDING_RULES, id)) throw regionError('ACL_BINDING_RULE_GONE');
    });
  }
}
