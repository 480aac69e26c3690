import { AccessControl, AccessControlOptions } from '@steppe/acl/di';
import { token } from '@steppe/runtime/di';
import type { Request } from 'express';
import { ContainerModule } from 'inversify';

const resources = {
  team: { capabilities: ['review', 'view'] },
  service: { capabilities: ['inspect'] },
} as const;

/** The access control of this app. A misspelt resource or capability does not compile. */
export const Permissions = AccessControl<typeof resources>;

/** Returns the policies of a request's caller, or `undefined` for a stranger. Rebind it to use your own login. */
export type PoliciesOf = (request: Request) => { name: string; rules: string }[] | undefined;
export const PoliciesOf = token<PoliciesOf>('reviews/PoliciesOf');

const ADMIN = [{ name: 'admin', rules: 'team "*" { capabilities = ["*"] }\nservice "*" { capabilities = ["*"] }' }];
const GUEST = [{ name: 'guest', rules: 'team "*" {\n  capabilities = ["view"]\n  except_names = ["security"]\n}' }];

/** Declares the resources, and knows two callers by their bearer tokens. */
export const permissionsModule = (tokens: { admin: string; guest: string }): ContainerModule =>
  new ContainerModule(({ bind }) => {
    const callers = new Map([
      [`Bearer ${tokens.admin}`, ADMIN],
      [`Bearer ${tokens.guest}`, GUEST],
    ]);
    bind(AccessControlOptions<typeof resources>).toConstantValue({ resources });
    bind(PoliciesOf).toConstantValue((request) => callers.get(request.headers.authorization ?? ''));
  });
