import type { App, AppRelease } from '@steppe/api';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label, toneOf } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';

const changeOf = ({ Kind, Origin, Automatic }: AppRelease): string =>
  Kind === 'revert' ? `${Automatic ? 'automatic ' : ''}revert to v${Origin}` : Kind;

export function Releases({ app: { Releases: releases, Serving, Stopped } }: { readonly app: App }) {
  const columns: readonly Column<AppRelease>[] = [
    { name: 'Release', show: ({ Version }) => `v${Version}` },
    {
      name: 'Outcome',
      isProse: true,
      show: ({ Version, Outcome, Description }) => (
        <>
          <Label status={Outcome} tone={Outcome === 'deployed' ? 'neutral' : toneOf(Outcome)} />{' '}
          {Version === Serving && !Stopped ? <Label status="serving" tone="info" /> : null} {Description}
        </>
      ),
    },
    { name: 'Change', show: changeOf },
    { name: 'Created', show: ({ Time }) => <Moment at={msOf(Time)} /> },
    { name: 'Author', show: ({ Author }) => Author || '–' },
    { name: 'Commit', show: ({ Commit }) => (Commit ? <code title={Commit}>{Commit.slice(0, 8)}</code> : '–') },
    { name: 'Revertible', isMinor: true, show: ({ Revertible }) => (Revertible ? 'yes' : 'no') },
  ];
  return (
    <Card title="Releases">
      <DataTable
        caption="Releases"
        rows={releases}
        keyOf={({ Version }) => `${Version}`}
        columns={columns}
        nothing="No releases yet."
      />
    </Card>
  );
}
