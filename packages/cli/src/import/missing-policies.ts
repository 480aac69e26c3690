import type { ImportResult } from '@steppe/api';
import { goQuote } from '@steppe/values';
import { wildcardMatcher } from '@steppe/values/internal';
import { jsonField } from '../shared/json-field.js';
import { readItem, type CopyOptions, type ReadItem } from './copy-kind.js';
import type { SourceKind } from './source-kinds.js';

type Kind = SourceKind['kind'];

/** A policy or role that Steppe lacks, or has with other rules. */
interface Gap extends Pick<ReadItem, 'name' | 'object'> {
  readonly type: 'policy' | 'role';
}

/**
 * Holds back whatever refers to a policy that was not copied. Its other policies could grant more without that one, which
 * may deny something or have a narrower match.
 */
export class MissingPolicies {
  readonly #gaps: Gap[] = [];

  record(kind: Kind, { name, object }: ReadItem, { Outcome }: ImportResult): void {
    if (Outcome !== 'refused' && Outcome !== 'conflict') return;
    if (kind === 'acl-policies') this.#gaps.push({ type: 'policy', name, object });
    if (kind === 'acl-roles') this.#gaps.push({ type: 'role', name, object });
  }

  /** @returns a function that says why an object of this kind is held back */
  async prepareCheck(
    source: SourceKind,
    { nomad, destination }: Pick<CopyOptions, 'nomad' | 'destination'>,
  ): Promise<CopyOptions['holdReason']> {
    const refersTo = REFERENCES[source.kind];
    if (refersTo === undefined || this.#gaps.length === 0 || (await destination.hasAcls?.()) === false)
      return undefined;
    const findGap = (item: ReadItem): Gap | undefined => this.#gaps.find((gap) => refersTo(item, gap));
    // A login gets the policies of all rules that match, so the rules of a method are held together.
    const byMethod = new Map<string, Gap>();
    for await (const listed of source.kind === 'binding-rules' ? source.list(nomad) : []) {
      const rule = await readItem(listed);
      const gap = findGap(rule);
      if (gap !== undefined) byMethod.set(textIn(rule.object, 'AuthMethod'), gap);
    }
    const imported = new Set(await destination.readImportedKeys(source.kind));
    return (item) => {
      const gap = byMethod.get(textIn(item.object, 'AuthMethod')) ?? findGap(item);
      if (gap === undefined) return undefined;
      const earlier = imported.has(item.key ?? item.name)
        ? '. Steppe still has it from an earlier import: check it there'
        : '';
      return `it could allow more than on Nomad, because the ${gap.type} ${goQuote(gap.name)} was not copied${earlier}`;
    };
  }
}

const REFERENCES: Partial<Record<Kind, (item: ReadItem, gap: Gap) => boolean>> = {
  'acl-roles': ({ object }, { type, name }) =>
    type === 'policy' && listIn(object, 'Policies').some((link) => textIn(link, 'Name') === name),
  'acl-tokens': ({ object }, gap) =>
    gap.type === 'policy'
      ? listIn(object, 'Policies').includes(gap.name)
      : listIn(object, 'Roles').some((link) => textIn(link, 'ID') === textIn(gap.object, 'ID')),
  'binding-rules': ({ object }, { type, name }) =>
    textIn(object, 'BindType') === type && wildcardMatcher(patternOf(textIn(object, 'BindName')))(name),
  jobs: ({ job }, { object }) => {
    const attachment = jsonField(object, 'JobACL');
    return (
      job?.Namespace === textIn(attachment, 'Namespace') &&
      ['', job.ID, job.ParentID].includes(textIn(attachment, 'JobID'))
    );
  },
};

/** The claims of a login can fill in anything. */
function patternOf(bindName: string): string {
  const start = bindName.indexOf('${');
  return start === -1 ? bindName : `${bindName.slice(0, start)}*${bindName.slice(bindName.lastIndexOf('}') + 1)}`;
}

function textIn(object: unknown, name: string): string {
  const value = jsonField(object, name);
  return typeof value === 'string' ? value : '';
}

function listIn(object: unknown, name: string): readonly unknown[] {
  const value = jsonField(object, name);
  return Array.isArray(value) ? value : [];
}
