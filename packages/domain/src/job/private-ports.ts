/** The meta key of a group or a job with the labels of the ports that admit only the region's machines. */
export const PRIVATE_PORTS_META = 'steppe_private_ports';
/** `true` on a node that enforces private ports. Otherwise the reason. */
export const PRIVATE_PORTS_ATTRIBUTE = 'nomad.private_ports';
/** The type of the task event that says whether they are enforced. If not, it has the detail `problem`. */
export const PRIVATE_PORTS_EVENT = 'Private Ports';

type Strings = Readonly<Record<string, string>>;

/** The labels of a group's private ports. The key of the group replaces that of the job. */
export function privateLabels(jobMeta: Strings | null | undefined, groupMeta?: Strings | null): readonly string[] {
  const text = groupMeta?.[PRIVATE_PORTS_META] ?? jobMeta?.[PRIVATE_PORTS_META] ?? '';
  return text.split(',').flatMap((label) => label.trim() || []);
}

/** Why the private ports on a node with these attributes are open to everybody; `undefined` if they are not. */
export function privatePortsProblem(attributes: Strings | null | undefined): string | undefined {
  const value = attributes?.[PRIVATE_PORTS_ATTRIBUTE] ?? 'its agent lacks the fingerprinter steppe.private_ports';
  return value === 'true' ? undefined : value;
}
