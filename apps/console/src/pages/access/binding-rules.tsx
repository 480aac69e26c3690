import type { ACLBindingRule, ACLBindingRuleListStub } from '@steppe/api';
import { Link2 } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { client } from '../../data/client.js';
import { useLive } from '../../data/use-live.js';
import { useQuery } from '../../data/use-query.js';
import { Action } from '../../parts/action.js';
import { Callout } from '../../parts/callout.js';
import { Card } from '../../parts/card.js';
import { Choice } from '../../parts/choice.js';
import { DataTable } from '../../parts/data-table.js';
import { Edited } from '../../parts/editor/edited.js';
import { Empty } from '../../parts/empty.js';
import { Label } from '../../parts/label.js';
import { Paging } from '../../parts/paging.js';
import { Shown } from '../../parts/shown.js';
import { accessLink, newAccessLink } from './access-link.js';
import { NameLink } from './name-links.js';
import { RuleForm } from './rule-form.js';
import { SaveWarnings } from './save-warnings.js';

/** Each row takes a request. */
const PAGE_SIZE = 50;

const nameOf = ({ Description, ID }: ACLBindingRuleListStub): string => Description || ID.slice(0, 8);

const selectorOf = (rule: ACLBindingRule | undefined) =>
  rule && (rule.Selector === '' ? 'everybody' : <code>{rule.Selector}</code>);

function grantOf(rule: ACLBindingRule | undefined) {
  if (rule === undefined) return null;
  if (rule.BindType === 'management') return <Label status="management" tone="warning" />;
  return (
    <span class="access-name" title={rule.BindName}>
      <span class="quiet">{rule.BindType}</span> {rule.BindName}
    </span>
  );
}

interface RuleTableProps {
  readonly rules: readonly ACLBindingRuleListStub[];
  /** Whether a method no longer exists, so that its rules grant nothing. */
  readonly isDeleted: (method: string) => boolean;
}

function RuleTable({ rules, isDeleted }: RuleTableProps) {
  const details = useRuleDetails(rules);
  return (
    <DataTable<ACLBindingRuleListStub>
      caption="Binding rules"
      icon={Link2}
      nothing="There are no binding rules yet."
      hint={<p>A rule grants a policy or role to those whose claims match it. Without one, nobody can log in.</p>}
      rows={rules}
      keyOf={({ ID }) => ID}
      columns={[
        {
          name: 'Rule',
          by: nameOf,
          show: (rule) => <NameLink name={nameOf(rule)} href={accessLink('rule', rule.ID)} />,
        },
        {
          name: 'Auth method',
          by: ({ AuthMethod }) => AuthMethod,
          show: ({ AuthMethod }) =>
            isDeleted(AuthMethod) ? (
              <>
                {AuthMethod} <Label status="deleted" tone="neutral" />
              </>
            ) : (
              <NameLink name={AuthMethod} href={accessLink('method', AuthMethod)} />
            ),
        },
        { name: 'Selector', isProse: true, show: ({ ID }) => selectorOf(details.get(ID)) },
        {
          name: 'Grants',
          show: ({ ID, AuthMethod }) => (isDeleted(AuthMethod) ? 'nothing' : grantOf(details.get(ID))),
        },
        {
          name: 'Actions',
          isNumber: true,
          show: (rule) => (
            <Action
              kind="destructive"
              consequence={`The rule "${nameOf(rule)}" no longer applies to logins. Existing tokens keep their permissions.`}
              run={async () => {
                await client.delete('/v1/acl/binding-rule/{id}', { id: rule.ID });
                return 'Binding rule deleted.';
              }}
            >
              Delete
            </Action>
          ),
        },
      ]}
    />
  );
}

const NoMethod = () => (
  <Callout tone="neutral" title="A binding rule belongs to an auth method.">
    <p>
      <Link href={newAccessLink('method')}>Create an auth method</Link> first.
    </p>
  </Callout>
);

function AllRules() {
  const [{ rule: edited, new: added, of = '', from = '' }, change] = useQuery();
  const rules = useLive('/v1/acl/binding-rules');
  const methods = useLive('/v1/acl/auth-methods');
  const chosen = useLive(edited === undefined ? undefined : '/v1/acl/binding-rule/{id}', { id: edited ?? '' });
  const names = (methods.value ?? []).map(({ Name }) => Name);
  const [warnings, onWarnings] = useState<readonly string[]>([]);
  const form = {
    onWarnings,
    methods: names.toSorted((a, b) => Number(b === of) - Number(a === of)),
    close: () => change({ rule: '', new: '' }),
  };
  const listed = (rules.value ?? [])
    .filter(({ AuthMethod }) => of === '' || AuthMethod === of)
    .toSorted((a, b) => a.AuthMethod.localeCompare(b.AuthMethod) || a.CreateIndex - b.CreateIndex);
  const first = Math.max(
    0,
    listed.findIndex(({ ID }) => ID === from),
  );
  const isDeleted = (name: string): boolean => methods.value !== undefined && !names.includes(name);
  const choose = (name: string): void => change({ of: name, from: '' });
  return (
    <>
      <SaveWarnings warnings={warnings} />
      {added === 'rule' ? (
        <Shown live={methods}>{() => (names.length === 0 ? <NoMethod /> : <RuleForm {...form} />)}</Shown>
      ) : edited === undefined ? null : (
        <Edited key={edited} live={chosen}>
          {(opened) => <RuleForm {...opened} {...form} />}
        </Edited>
      )}
      <Card
        title="Binding rules"
        actions={
          names.length > 1 || of !== '' ? (
            <Choice name="Method" options={names} chosen={of} choose={choose} />
          ) : undefined
        }
      >
        <Shown live={rules}>
          {() => <RuleTable rules={listed.slice(first, first + PAGE_SIZE)} isDeleted={isDeleted} />}
        </Shown>
      </Card>
      <Paging next={listed[first + PAGE_SIZE]?.ID} />
    </>
  );
}

/** What a login grants, and to whom. */
export function BindingRules({ isManager }: { readonly isManager: boolean }) {
  if (isManager) return <AllRules />;
  return (
    <Card title="Binding rules">
      <Empty icon={Link2} title="Only a management token can see binding rules." />
    </Card>
  );
}

/** The list has neither selectors nor what rules grant. This reads them one by one, and again only after a change. */
function useRuleDetails(stubs: readonly ACLBindingRuleListStub[]): ReadonlyMap<string, ACLBindingRule> {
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
