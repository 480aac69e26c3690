import type { App, Crash } from '@steppe/api';
import { recentCrashes } from '@steppe/api/internal';
import { useLive } from '../../data/use-live.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Moment } from '../../parts/moment.js';

const COLUMNS: readonly Column<Crash>[] = [
  { name: 'Crashed', show: ({ Time }) => <Moment at={Date.parse(Time)} /> },
  { name: 'Process', show: ({ Group }) => Group },
  // The instance is not a link, because its crash outlasts it.
  { name: 'Instance', isMinor: true, show: ({ AllocID }) => <code>{AllocID.slice(0, 8)}</code> },
  { name: 'Cause', isProse: true, show: ({ Reason }) => Reason },
];

/** The recent crashes of an app's processes, if there are any. */
export function Crashes({ app }: { readonly app: App }) {
  const { value: health } = useLive('/v1/job/{id}/health', { id: app.Name, namespace: app.Namespace });
  const crashes = recentCrashes(health, Date.now());
  return crashes.length === 0 ? null : (
    <Card title="Recent crashes">
      <DataTable caption="Recent crashes" rows={crashes} keyOf={({ Time }) => Time} columns={COLUMNS} nothing="" />
    </Card>
  );
}
