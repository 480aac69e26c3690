import type { ACLPolicy, ACLPolicyListStub, ACLRole, ACLToken, ACLTokenListStub } from '@steppe/api';
import { orNone } from '../format/cells.js';
import { formatColumns, formatKeyValues } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatPrecise } from '../format/time.js';

const MANAGEMENT = 'management';
/** The fields of a token. */
export function tokenDetails(token: ACLToken): string {
  const isManagement = token.Type === MANAGEMENT;
  const fields = formatKeyValues([
    ['Accessor ID', token.AccessorID],
    ['Secret ID', token.SecretID ?? ''],
    ['Name', token.Name],
    ['Type', token.Type],
    ['Global', `${token.Global}`],
    ['Create Time', formatPrecise(token.CreateTime)],
    ['Expiry Time', orNone(formatPrecise(token.ExpirationTime ?? ''))],
    ['Create Index', `${token.CreateIndex}`],
    ['Modify Index', `${token.ModifyIndex}`],
    ['Policies', isManagement ? 'n/a' : `[${(token.Policies ?? []).join(' ')}]`],
    ...(isManagement ? ([['Roles', 'n/a']] as const) : []),
  ]);
  if (isManagement) return `${fields}\n`;
  const roles = (token.Roles ?? []).map(({ ID, Name }) => [ID, Name]);
  const table = roles.length === 0 ? '<none>' : formatColumns([['ID', 'Name'], ...roles]);
  return `${fields}\n\n${section('Roles', table)}\n`;
}

/** @param nowMs - current time, Unix milliseconds; determines which tokens have expired */
export function tokenTable(tokens: readonly ACLTokenListStub[], nowMs: number): string {
  if (tokens.length === 0) return 'No tokens found\n';
  return `${formatColumns([
    ['Name', 'Type', 'Global', 'Accessor ID', 'Expired'],
    ...tokens.map(({ Name, Type, Global, AccessorID, ExpirationTime }) => [
      orNone(Name),
      Type,
      `${Global}`,
      AccessorID,
      `${ExpirationTime !== null && Date.parse(ExpirationTime) < nowMs}`,
    ]),
  ])}\n`;
}

export function policyTable(policies: readonly ACLPolicyListStub[]): string {
  return `${formatColumns([
    ['Name', 'Description'],
    ...policies.map(({ Name, Description }) => [Name, orNone(Description)]),
  ])}\n`;
}

/** A policy, with its rules last. */
export function policyDetails(policy: ACLPolicy): string {
  const { JobACL: job } = policy;
  const attached =
    job === null
      ? []
      : ([
          ['Namespace', orNone(job.Namespace)],
          ['Job', orNone(job.JobID)],
          ['Group', orNone(job.Group)],
          ['Task', orNone(job.Task)],
        ] as const);
  const summary = formatKeyValues([
    ['Name', policy.Name],
    ['Description', orNone(policy.Description)],
    ['CreateIndex', `${policy.CreateIndex}`],
    ['ModifyIndex', `${policy.ModifyIndex}`],
  ]);
  const association = attached.length === 0 ? '' : `\nAssociated Workload\n${formatKeyValues(attached)}\n`;
  return `${summary}\n${association}\nRules\n\n${policy.Rules ?? ''}\n`;
}

export function roleTable(roles: readonly ACLRole[]): string {
  if (roles.length === 0) return 'No ACL roles found\n';
  return `${formatColumns([
    ['ID', 'Name', 'Description', 'Policies'],
    ...roles.map((role) => [role.ID, role.Name, orNone(role.Description), policyNames(role)]),
  ])}\n`;
}

export function roleDetails(role: ACLRole): string {
  return `${formatKeyValues([
    ['ID', role.ID],
    ['Name', role.Name],
    ['Description', orNone(role.Description)],
    ['Policies', policyNames(role)],
    ['Create Index', `${role.CreateIndex}`],
    ['Modify Index', `${role.ModifyIndex}`],
  ])}\n`;
}

const policyNames = ({ Policies }: ACLRole): string => orNone((Policies ?? []).map(({ Name }) => Name).join(','));
