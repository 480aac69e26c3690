import type { ACLBindingRule, ACLBindingRuleListStub } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../../data/client.js';

/** The list has neither selectors nor what rules grant. This reads them one by one, and again only after a change. */
export function useRuleDetails(stubs: readonly ACLBindingRuleListStub[]): ReadonlyMap<string, ACLBindingRule> {
  const [rules, setRules] = useState<ReadonlyMap<string, ACLBindingRule>>(new Map());
  useEffect(() => {
    const leave = new AbortController();
    const { signal } = leave;
    const readAll = async (): Promise<void> => {
      for (const { ID } of stubs.filter((stub) => rules.get(stub.ID)?.ModifyIndex !== stub.ModifyIndex)) {
        const rule = await client.get('/v1/acl/binding-rule/{id}', { id: ID }, { signal }).catch(() => undefined);
        if (signal.aborted) return;
        if (rule !== undefined) setRules((known) => new Map(known).set(ID, rule));
      }
    };
    void readAll();
    return () => leave.abort();
  }, [stubs.map(({ ID, ModifyIndex }) => `${ID}@${ModifyIndex}`).join()]);
  return rules;
}
