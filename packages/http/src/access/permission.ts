import { allows, type Acl, type AclCheck, type PlainCheckName } from '@steppe/acl';
import type { ApiRequest } from '../request/api-request.js';
import {
  anyOf,
  namespaceOf,
  type AclRule,
  type HandlerCheck,
  type RequestRequirement,
  type RequestTarget,
} from './acl-rule.js';
import { checkLabel } from './route-permissions.js';

/**
 * An ACL check whose subject, such as the namespace of an allocation, is known only during a request. A contract lists
 * it, and the handler supplies the subject. Its label is printed from the check itself, so the two cannot differ.
 */
export class Permission<Subject = void> implements HandlerCheck {
  readonly of: (subject: Subject) => AclCheck;
  readonly label: string;

  /** @param placeholder - stands for the subject in the label */
  constructor(of: (subject: Subject) => AclCheck, placeholder: NoInfer<Subject>) {
    this.of = of;
    this.label = checkLabel(of(placeholder));
  }

  /** This permission for a contract, with a label that says when or to what it applies. */
  labeled(describe: (label: string) => string): HandlerCheck {
    return { of: this.of, label: describe(this.label) };
  }

  /** A check that the pipeline runs before the handler, because the URL names the subject. */
  required(subject: (target: RequestTarget) => Subject): RequestRequirement {
    return { label: this.label, of: (target) => this.of(subject(target)) };
  }

  /** @throws PERMISSION_DENIED, TOKEN_REFUSED */
  async authorize(request: ApiRequest, subject: Subject): Promise<void> {
    this.#assertDeclared(request);
    const check = this.of(subject);
    // Logs show a check without arguments by its name alone.
    await request.authorize(isPlain(check) ? check.check : check);
  }

  /** Whether the caller has the permission now; an invalid credential has none. */
  async allows(request: ApiRequest, subject: Subject): Promise<boolean> {
    this.#assertDeclared(request);
    return request.allows(this.of(subject));
  }

  /** A synchronous test for many subjects. @param acl - the caller's permissions */
  predicate(request: ApiRequest, acl: Acl): (subject: Subject) => boolean {
    this.#assertDeclared(request);
    return (subject) => allows(acl, this.of(subject));
  }

  #assertDeclared({ contract }: ApiRequest): void {
    // A route of an extension lists no checks, and may still call a built-in handler.
    if (contract?.acl?.handlerChecks?.some(({ of }) => of === this.of) !== false) return;
    throw new Error(`the handler of ${contract.path} checks ${this.label}, which its contract does not declare`);
  }
}

const isPlain = (check: AclCheck): check is { readonly check: PlainCheckName } => Object.keys(check).length === 1;

/** One of these capabilities in a namespace. @param placeholder - such as `namespace of the job` */
export const namespacePermission = (placeholder: string, ...capabilities: readonly string[]): Permission<string> =>
  new Permission((namespace: string) => anyOf(namespace, capabilities), placeholder);

export const plainPermission = (check: PlainCheckName): Permission =>
  new Permission<void>(() => ({ check }), undefined);

const appendLabels = (text: string | undefined, checks: readonly HandlerCheck[]): string =>
  [text ?? [], checks.map(({ label }) => label)].flat().join(', ');

/** Adds checks that the handler runs once it knows the object of the request. */
export const withChecks = (rule: AclRule, ...checks: readonly HandlerCheck[]): AclRule => ({
  ...rule,
  handlerChecks: [...(rule.handlerChecks ?? []), ...checks],
  later: appendLabels(rule.later, checks),
});

/** Adds checks that never deny a request, but decide what its reply shows. */
export const withFilters = (rule: AclRule, ...checks: readonly HandlerCheck[]): AclRule => ({
  ...rule,
  handlerChecks: [...(rule.handlerChecks ?? []), ...checks],
  filteredBy: appendLabels(rule.filteredBy, checks),
});

/** Accepts every valid credential; the handler must run one of the checks. */
export const checkedLater = (...checks: readonly HandlerCheck[]): AclRule =>
  withChecks({ requires: [], tokenErrors: 'plain' }, ...checks);

/** Like {@link checkedLater}, but first refuses callers that have the permission in no namespace. */
export const inSomeNamespace = (permission: Permission<string>): AclRule => ({
  ...checkedLater(permission),
  precheck: (acl, { query }) =>
    allows(acl, permission.of('*')) ? undefined : permission.of(query.get('namespace') || '*'),
});

/** Requires all of the permissions in the request's namespace. The handler applies them to rows of other namespaces. */
export const inRequestedNamespace = (...permissions: readonly Permission<string>[]): AclRule => ({
  requires: permissions.map((permission) => permission.required(({ query }) => namespaceOf(query))),
  handlerChecks: permissions,
  tokenErrors: 'plain',
});
