import { orNone, shownId } from '../format/cells.js';
import { formatColumns } from '../format/columns.js';
import type { NodeStubWire } from './node-wire.js';

interface Shown {
  readonly isVerbose: boolean;
  readonly withOs: boolean;
  /** Default true. */
  readonly withPool?: boolean;
  /** Number of running allocations by node id; `undefined` hides the column. */
  readonly running?: ReadonlyMap<string, number> | undefined;
}

export function nodeTable(
  nodes: readonly NodeStubWire[],
  { isVerbose, withOs, withPool = true, running }: Shown,
): string {
  const columns: readonly (readonly [title: string, cell: (node: NodeStubWire) => string])[] = [
    ['ID', (node) => shownId(node.ID, isVerbose)],
    ...(withPool ? [['Node Pool', (node: NodeStubWire) => node.NodePool] as const] : []),
    ['DC', (node) => node.Datacenter],
    ['Name', (node) => node.Name],
    ['Class', (node) => orNone(node.NodeClass)],
    ...(withOs ? [['OS', (node: NodeStubWire) => orNone(node.Attributes?.['os.name'] ?? '')] as const] : []),
    ...(isVerbose
      ? [
          ['Address', (node: NodeStubWire) => orNone(node.Address)] as const,
          ['Version', (node: NodeStubWire) => orNone(node.Version)] as const,
        ]
      : []),
    ['Drain', (node) => `${node.Drain}`],
    ['Eligibility', (node) => node.SchedulingEligibility],
    ['Status', (node) => node.Status],
    ...(running === undefined
      ? []
      : [['Running Allocs', ({ ID }: NodeStubWire) => `${running.get(ID) ?? 0}`] as const]),
  ];
  return formatColumns([
    columns.map(([title]) => title),
    ...nodes.map((node) => columns.map(([, cell]) => cell(node))),
  ]);
}
