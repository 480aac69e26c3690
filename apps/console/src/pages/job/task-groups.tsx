import { useLive } from '../../data/use-live.js';
import { Card } from '../../parts/card.js';
import { Shown } from '../../parts/shown.js';
import { Bounded } from './bounded.js';
import { countsIn, countsOf, countsText, isCurrent } from './group-counts.js';
import { GroupRow } from './group-row.js';
import { isOnEveryNode } from './job-kind.js';
import type { JobView } from './use-job.js';

/** The task groups of a job, with their current allocations. */
export function TaskGroups({ view }: { readonly view: JobView }) {
  const { of, job, allocations, isLarge } = view;
  const summary = useLive(isLarge ? '/v1/job/{id}/summary' : undefined, of);
  return (
    <Card title="Task groups">
      <Shown live={allocations}>
        {(rows) => (
          <ul class="rows">
            <Bounded items={job.TaskGroups ?? []} step={20} noun="task group">
              {(group) => {
                const own = rows
                  .filter((each) => each.TaskGroup === group.Name && isCurrent(each))
                  .toSorted((a, b) => a.CreateIndex - b.CreateIndex);
                const summed = summary.value?.Summary[group.Name];
                const counts = isLarge ? summed && countsIn(summed) : countsOf(own, Date.now());
                const text = counts && countsText(counts, isOnEveryNode(job) ? undefined : (group.Count ?? 1));
                return (
                  // Some of the squares would pass for all.
                  <GroupRow
                    key={group.Name}
                    view={view}
                    group={group}
                    counts={text}
                    allocations={own}
                    hasSquares={!isLarge}
                  />
                );
              }}
            </Bounded>
          </ul>
        )}
      </Shown>
    </Card>
  );
}
