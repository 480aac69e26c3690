import type { NodeListStub } from '@steppe/api';
import { orNone, displayId } from '../format/cells.js';
import { formatColumns } from '../format/columns.js';

interface DisplayOptions {
  readonly isVerbose: boolean;
  readonly withOs: boolean;
  /** Default true. */
  readonly withPool?: boolean;
  /** Number of running allocations by node ID; `undefined` hides the column. */
  readonly running?: ReadonlyMap<string, number> | undefined;
}

export function nodeTable(
  nodes: readonly NodeListStub[],
  { isVerbose, withOs, withPool = true, running }: DisplayOptions,
): string {
  const columns: readonly (readonly [title: string, cell: (node: NodeListStub) => string])[] = [
    ['ID', (node) => displayId(node.ID, isVerbose)],
    ...(withPool ? [['Node Pool', (node: NodeListStub) => node.NodePool] as const] : []),
    ['DC', (node) => node.Datacenter],
    ['Name', (node) => node.Name],
    ['Class', (node) => orNone(node.NodeClass)],
    ...(withOs ? [['OS', (node: NodeListStub) => orNone(node.Attributes?.['os.name'] ?? '')] as const] : []),
    ...(isVerbose
      ? [
          ['Address', (node: NodeListStub) => orNone(node.Address)] as const,
          ['Version', (node: NodeListStub) => orNone(node.Version)] as const,
        ]
      : []),
    ['Drain', (node) => `${node.Drain}`],
    ['Eligibility', (node) => node.SchedulingEligibility],
    ['Status', (node) => (node.Unheard === true ? 'unheard' : node.Status)],
    ...(running === undefined
      ? []
      : [['Running Allocs', ({ ID }: NodeListStub) => `${running.get(ID) ?? 0}`] as const]),
  ];
  return formatColumns([
    columns.map(([title]) => title),
    ...nodes.map((node) => columns.map(([, cell]) => cell(node))),
  ]);
}
