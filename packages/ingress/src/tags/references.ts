// Resolves the names with which routers, services and middlewares refer to each other.
import type { BlockKind } from './blocks.js';
import { itemsOf, type Violation } from './option-checks.js';
import type { Protocol } from './rule.js';
import { isTrusted, needsTrust, type TagScope } from './scope.js';

/** The fields whose values are names, and the kind of thing that each names. */
const REFERENCE_FIELDS = new Map<string, BlockKind>([
  ['middlewares', 'middlewares'],
  ['chain.middlewares', 'middlewares'],
  ['service', 'services'],
  ['errors.service', 'services'],
]);
/** The only built-in service of Traefik that tags may name. The others expose its API and its configuration. */
const NOOP_SERVICE = 'noop@internal';

/** `apps` is not one of Traefik's kinds. It stands for the private address of an app. */
export type ReferenceKind = BlockKind | 'apps';

export interface Reference {
  /** Identifies the target among all namespaces, in the form `PROTOCOL.KIND.QUALIFIED_NAME`. */
  readonly id: string;
  /** Names the target in messages, such as `the middleware auth`. */
  readonly label: string;
}

export interface ResolvedNames {
  /** The value that Traefik gets, with qualified names. */
  readonly value: string;
  readonly uses: readonly Reference[];
  readonly violation?: Violation | undefined;
}

interface Target {
  readonly protocol: Protocol;
  readonly kind: ReferenceKind;
  readonly name: string;
}

const labelOf = (kind: ReferenceKind, name: string): string => `the ${kind.slice(0, -1)} ${name}`;

export const referenceTo = ({ protocol, kind, name }: Target, { namespace, qualify }: TagScope): Reference => ({
  id: `${protocol}.${kind}.${qualify(namespace, name)}`,
  label: labelOf(kind, name),
});

/** The name under which Traefik knows the target. */
export const qualifiedNameOf = ({ id }: Reference): string => id.split('.').slice(2).join('.');

/**
 * Qualifies the names in the value of a field. `NAME@nomad-NAMESPACE` refers to another namespace, as it does in a
 * Traefik that has one provider for each namespace.
 * @returns `undefined` if the field holds no names
 */
export function resolveNames(
  protocol: Protocol,
  field: string,
  text: string,
  scope: TagScope,
): ResolvedNames | undefined {
  const kind = REFERENCE_FIELDS.get(field);
  if (kind === undefined) return undefined;
  if (kind === 'services' && text === NOOP_SERVICE) return { value: text, uses: [] };
  let violation: Violation | undefined;
  const uses = (kind === 'services' ? [text] : itemsOf(text)).map((written) => {
    const [name = '', provider = 'nomad'] = written.split('@');
    const namespace = provider === 'nomad' ? scope.namespace : provider.replace(/^nomad-/, '');
    if (!/^nomad(?:-|$)/.test(provider)) violation = { reason: `names ${written}, which is not defined by tags` };
    else if (kind === 'services' && namespace !== scope.namespace && !isTrusted(scope))
      violation = { reason: `names a service of another namespace, which ${needsTrust('all')}` };
    const { id } = referenceTo({ protocol, kind, name }, { ...scope, namespace });
    return { id, label: labelOf(kind, written) };
  });
  return { value: uses.map(qualifiedNameOf).join(), uses, violation };
}
