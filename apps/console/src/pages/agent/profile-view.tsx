import { DataTable } from '../../parts/data-table.js';
import { FlameGraph } from '../../parts/flame-graph.js';
import { selfAmounts, type Frame } from '../../parts/frames.js';
import { sentence } from '../../parts/sentence.js';

/** The number of rows in the table. In a heap profile, five of them are parts of the process instead of functions. */
const MAX_FUNCTIONS = 10;

export interface Capture {
  readonly profile: Frame;
  /** The agent's comments on the profile, for example that it has few samples or was not recorded. */
  readonly comments: readonly string[];
}

interface ProfileViewProps {
  readonly title: string;
  readonly measure: string;
  readonly format: (amount: number) => string;
  readonly latest: Capture;
  readonly before: Capture | undefined;
}

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Shows a profile with the agent's comments, its largest functions and its flame graph. */
export function ProfileView({ title, measure, format, latest: { profile, comments }, before }: ProfileViewProps) {
  const isEmpty = profile.count === 0;
  const earlier = before === undefined ? undefined : new Map(selfAmounts(before.profile));
  return (
    <>
      <p>
        <strong>{isEmpty ? 'The profile has no samples.' : `${format(profile.count)} in total`}</strong>
        {isEmpty && comments.length === 0 ? ' The agent does not say whether it has recorded any.' : null}
      </p>
      {comments.length === 0 ? null : (
        <ul class="profile-comments quiet">
          {comments.map((comment) => (
            <li key={comment}>{sentence(capitalized(comment))}</li>
          ))}
        </ul>
      )}
      {isEmpty ? null : (
        <>
          <DataTable<readonly [name: string, amount: number]>
            caption={`${title}: the largest functions`}
            nothing="No function has a sample."
            rows={selfAmounts(profile).slice(0, MAX_FUNCTIONS)}
            keyOf={([name]) => name}
            columns={[
              { name: 'Function', show: ([name]) => <code class="profile-function">{name}</code> },
              { name: 'Itself', isNumber: true, show: ([, amount]) => format(amount) },
              ...(earlier === undefined
                ? []
                : [
                    {
                      name: 'Before',
                      isNumber: true,
                      show: ([name]: readonly [string, number]) => {
                        const amount = earlier.get(name);
                        return amount === undefined ? 'no sample' : format(amount);
                      },
                    },
                  ]),
            ]}
          />
          <FlameGraph profile={profile} measure={measure} format={format} {...(before && { before: before.profile })} />
        </>
      )}
    </>
  );
}
