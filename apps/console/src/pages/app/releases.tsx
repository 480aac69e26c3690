import type { App, AppRelease } from '@steppe/api';
import { describeRelease } from '@steppe/api/internal';
import type { ComponentChildren } from 'preact';
import { useLive } from '../../data/use-live.js';
import { Card } from '../../parts/card.js';
import { DataTable, type Column } from '../../parts/data-table.js';
import { Label, toneOf } from '../../parts/label.js';
import { Moment, msOf } from '../../parts/moment.js';
import { Revert } from '../job/revert.js';

export function Releases({
  app: { Name: id, Namespace: namespace, Releases: releases, Serving, Stopped },
}: {
  readonly app: App;
}) {
  const versions =
    useLive(releases.length > 1 ? '/v1/job/{id}/versions' : undefined, { id, namespace }).value?.Versions ?? [];
  const showRevert = (release: AppRelease): ComponentChildren => {
    if (release === releases[0]) return null;
    if (!release.Revertible) return <span class="quiet">no longer kept</span>;
    const [job, target] = [versions[0], versions.find(({ Version }) => Version === release.Version)];
    return job && target && <Revert job={job} target={target} />;
  };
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
    { name: 'Change', show: (release) => describeRelease(release, releases, 'v') },
    { name: 'Created', show: ({ Time }) => <Moment at={msOf(Time)} /> },
    { name: 'Author', show: ({ Author }) => Author || '–' },
    { name: 'Commit', show: ({ Commit }) => (Commit ? <code title={Commit}>{Commit.slice(0, 8)}</code> : '–') },
    { name: 'Actions', show: showRevert },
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
