import type { TaskGroup } from '@steppe/api';
import { Link } from 'wouter-preact';
import { Card } from '../../parts/card.js';
import { Facts, type Fact } from '../../parts/facts.js';
import { CSI_VOLUMES_LINK } from './csi-address.js';
import { linkToPlugin, linkToVolume } from './csi-links.js';

const MAX_FACTS = 100;

interface GroupStorageProps {
  readonly groups: readonly TaskGroup[];
  readonly namespace: string;
  /** Its index selects among `per_alloc` volumes. */
  readonly allocationName?: string;
}

/** The CSI volumes that task groups request, and the plugins that they run. */
export function GroupStorage({ groups, namespace, allocationName }: GroupStorageProps) {
  const index = allocationName?.slice(allocationName.lastIndexOf('['));
  const linkTo = (source: string, isPerAlloc: boolean) => {
    if (!isPerAlloc) return linkToVolume({ ID: source, Namespace: namespace });
    if (index !== undefined) return linkToVolume({ ID: source + index, Namespace: namespace });
    const query = new URLSearchParams({ namespace, text: `${source}[` });
    return <Link href={`${CSI_VOLUMES_LINK}&${query.toString()}`}>{source}[*]</Link>;
  };
  const facts = groups.flatMap(({ Name: group, Volumes, Tasks }) => {
    const prefix = groups.length > 1 ? `${group}.` : '';
    const volumes = Object.entries(Volumes ?? {})
      .filter(([, { Type }]) => Type === 'csi')
      .map(([label, { Source, PerAlloc }]): Fact => [`Volume "${prefix}${label}"`, linkTo(Source, PerAlloc)]);
    const plugins = (Tasks ?? []).flatMap(({ Name, CSIPluginConfig: plugin }): Fact[] =>
      plugin ? [[`Plugin in "${prefix}${Name}" (${plugin.Type})`, linkToPlugin(plugin.ID)]] : [],
    );
    return [...volumes, ...plugins];
  });
  return facts.length === 0 ? null : (
    <Card title="CSI storage">
      <Facts of={facts.slice(0, MAX_FACTS)} />
    </Card>
  );
}
