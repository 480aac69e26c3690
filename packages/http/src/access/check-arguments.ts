import type { AclCheck } from '@steppe/acl';

/** The arguments of a check, for logs, documents and explanations. An added resource is shown by its name. */
export function checkArguments(ask: AclCheck): Readonly<Record<string, unknown>> {
  // Replies sort their keys, so these are in alphabetical order.
  if (ask.check === 'ResourceOp') return { kind: ask.resource.name, name: ask.name, operation: ask.capability };
  return Object.fromEntries(Object.entries(ask).filter(([key]) => key !== 'check'));
}
