// Decides what Traefik gets of a single tag of a service or a middleware.
import type { Block, Tag } from './blocks.js';
import type { Violation } from './option-checks.js';
import { checkOf } from './options.js';
import { referenceTo, resolveNames, type Reference } from './references.js';
import { isTrusted, needsTrust, type TagScope } from './scope.js';

/** Names separated by dots, each with at most one index. */
const WELL_FORMED_FIELD = /^[^.[\]]+(?:\[\d+\])?(?:\.[^.[\]]+(?:\[\d+\])?)*$/;
/** Captures the app and the namespace of a private address. */
const PRIVATE_ADDRESS = /^http:\/\/([\w-]+)\.([\w-]+)\.app\.nomad:4680(?:[/?]|$)/i;

export interface VettedTag {
  /** The tag's value, with qualified names. */
  readonly value: string;
  readonly uses: readonly Reference[];
  readonly violation: Violation | undefined;
}

export function vetTag(block: Block, tag: Tag, scope: TagScope): VettedTag {
  const field = tag.field.toLowerCase();
  const names = resolveNames(block.protocol, field, tag.value, scope);
  const violation = checkSyntax(tag) ?? names?.violation ?? checkAllowList(block, tag, scope);
  const vetted = { value: names?.value ?? tag.value, uses: names?.uses ?? [], violation };
  return field === 'forwardauth.address' ? vetAuthServer(block, vetted, scope) : vetted;
}

/** Even a trusted namespace must pass this check, because such a key makes Traefik panic and stop reading changes. */
const checkSyntax = ({ field }: Tag): Violation | undefined =>
  WELL_FORMED_FIELD.test(field) ? undefined : { reason: 'is malformed' };

/** An untrusted namespace may set only the listed options, within their limits. */
function checkAllowList({ protocol, kind }: Block, { field, value }: Tag, scope: TagScope): Violation | undefined {
  if (isTrusted(scope)) return undefined;
  const check = checkOf(`${protocol}.${kind}.${field.toLowerCase()}`);
  return check === undefined ? { reason: `is unknown, or ${needsTrust('all')}` } : check(value);
}

/**
 * Traefik sends requests to the address of a `forwardauth` from the ingress's node, so an arbitrary address needs trust.
 * The private address of one of the namespace's own apps does not. That app counts as used, so that loops are found.
 */
function vetAuthServer({ protocol }: Block, address: VettedTag, scope: TagScope): VettedTag {
  const [, app, namespace] = PRIVATE_ADDRESS.exec(address.value.toLowerCase()) ?? [];
  if (app !== undefined && namespace === scope.namespace.toLowerCase())
    return { ...address, uses: [referenceTo({ protocol, kind: 'apps', name: app }, scope)] };
  if (isTrusted(scope, 'forwardauth')) return address;
  const reason = `is no private address of this namespace, and so ${needsTrust('forwardauth')}`;
  return { ...address, violation: { reason } };
}
