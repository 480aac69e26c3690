import type { VariableMetadata } from '@steppe/api';
import { Braces, Folder as FolderIcon, Plus } from 'lucide-preact';
import { Link, useParams } from 'wouter-preact';
import { client } from '../data/client.js';
import { all, contains } from '../data/filter.js';
import { useWatch, useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Choice } from '../parts/choice.js';
import { DataTable, type Column } from '../parts/data-table.js';
import { Moment, msOf } from '../parts/moment.js';
import { NothingVisible } from '../parts/nothing-visible.js';
import { Page } from '../parts/page.js';
import { Paging } from '../parts/paging.js';
import { Shown } from '../parts/shown.js';
import { readDirectory, type Subdirectory } from './variables/read-directory.js';
import { directoryAt, directoryLink, parentsOf, variableLink } from './variables/variable-address.js';

const PAGE_SIZE = 100;
/** Variables that are read at once to find the directories. */
const READ_AT_ONCE = 1_000;

const NAMESPACE_AND_TIME: readonly Column<VariableMetadata>[] = [
  { name: 'Namespace', by: ({ Namespace }) => Namespace, show: ({ Namespace }) => Namespace },
  {
    name: 'Modified',
    by: ({ ModifyTime }) => -ModifyTime,
    show: ({ ModifyTime }) => <Moment at={msOf(ModifyTime)} />,
  },
];

const keyOf = ({ Namespace, Path }: VariableMetadata): string => `${Namespace} ${Path}`;

const entryOf = (variable: VariableMetadata, name: string) => (
  <span class="variable-entry">
    <Braces />
    <Link href={variableLink(variable)}>{name}</Link>
  </span>
);

interface Place {
  /** Ends with a slash, unless it is empty. */
  readonly directory: string;
  readonly namespace: string;
}

/** All variables in and below a directory whose path contains a string. */
function Found({ directory, namespace, text }: Place & { readonly text: string }) {
  const [{ from = '' }] = useQuery();
  const found = useLive('/v1/vars', {
    namespace,
    prefix: directory,
    filter: all(contains('Path', text)),
    per_page: PAGE_SIZE,
    ...(from === '' ? {} : { next_token: from }),
  });
  return (
    <Shown live={found}>
      {(rows) => (
        <>
          <DataTable<VariableMetadata>
            caption="Variables"
            rows={rows}
            keyOf={keyOf}
            icon={Braces}
            nothing={`No path ${directory === '' ? '' : `below "${directory}" `}contains this text.`}
            columns={[
              {
                name: 'Variable',
                by: ({ Path }) => Path,
                show: (variable) => entryOf(variable, variable.Path),
              },
              ...NAMESPACE_AND_TIME,
            ]}
          />
          <Paging next={found.nextToken} />
        </>
      )}
    </Shown>
  );
}

type Entry = Subdirectory | VariableMetadata;

const counted = ({ count, hasMore }: Subdirectory): string =>
  count === 1 && !hasMore ? '1 variable' : `${hasMore ? 'more than ' : ''}${count.toLocaleString('en')} variables`;

/** The directories and variables that are directly in a directory. */
function Content({ directory, namespace }: Place) {
  const content = useWatch(JSON.stringify([directory, namespace]), (change, signal) =>
    readDirectory(directory, (from) => {
      const asked = { namespace, prefix: directory, per_page: READ_AT_ONCE };
      return client.page('/v1/vars', from === undefined ? { ...asked, ...change } : { ...asked, next_token: from }, {
        signal,
      });
    }),
  );
  return (
    <Shown live={content}>
      {({ directories, variables }) =>
        directories.length === 0 && variables.length === 0 && directory !== '' ? (
          <WithPrefix text={directory.slice(0, -1)} namespace={namespace} />
        ) : (
          <DataTable<Entry>
            caption="Directories and variables"
            rows={[...directories, ...variables]}
            keyOf={(entry) => ('Path' in entry ? keyOf(entry) : `${entry.name}/`)}
            icon={Braces}
            nothing={<NothingVisible what="variables" />}
            hint={<p>Variables hold secrets and settings, which the templates of tasks can read.</p>}
            columns={[
              {
                name: 'Name',
                by: (entry) => ('Path' in entry ? entry.Path.slice(directory.length) : entry.name),
                show: (entry) =>
                  'Path' in entry ? (
                    entryOf(entry, entry.Path.slice(directory.length))
                  ) : (
                    <span class="variable-entry">
                      <FolderIcon />
                      <Link href={directoryLink(`${directory}${entry.name}/`, namespace)}>{entry.name}/</Link>{' '}
                      <span class="quiet">{counted(entry)}</span>
                    </span>
                  ),
              },
              ...NAMESPACE_AND_TIME.map(
                ({ name, show, by }): Column<Entry> => ({
                  name,
                  by: (entry) => ('Path' in entry ? (by?.(entry) ?? '') : 0),
                  show: (entry) => ('Path' in entry ? show(entry) : null),
                }),
              ),
            ]}
          />
        )
      }
    </Shown>
  );
}

/** Fallback for an empty directory: the CLI links here with any path prefix. */
function WithPrefix({ text, namespace }: { readonly text: string; readonly namespace: string }) {
  const found = useLive('/v1/vars', { namespace, prefix: text, per_page: PAGE_SIZE });
  return (
    <Shown live={found}>
      {(rows) => (
        <DataTable<VariableMetadata>
          caption={`Variables whose path begins with ${text}`}
          rows={rows}
          keyOf={keyOf}
          icon={Braces}
          nothing={<NothingVisible what="variables here" />}
          columns={[
            {
              name: 'Variable',
              by: ({ Path }) => Path,
              show: (variable) => entryOf(variable, variable.Path),
            },
            ...NAMESPACE_AND_TIME,
          ]}
        />
      )}
    </Shown>
  );
}

/** Variables by directory. Directory, filters and page are in the address, so that a view can be shared. */
export function Variables() {
  const { '*': address = '' } = useParams<{ '*'?: string }>();
  const directory = directoryAt(address);
  const [{ text = '', namespace = '*' }, change] = useQuery();
  const namespaces = useLive('/v1/namespaces');
  const filterBy = (name: string) => (value: string) => change({ [name]: value, from: '' }, { replace: true });
  const place = { directory, namespace };
  return (
    <Page
      key={directory}
      title={directory === '' ? 'Variables' : `Variables in ${directory}`}
      {...(directory === '' ? {} : { parents: parentsOf(directory.slice(0, -1), namespace) })}
      actions={
        <Link
          href={`/variables/new?${new URLSearchParams({ path: directory, namespace: namespace === '*' ? 'default' : namespace }).toString()}`}
          class="button primary"
        >
          <Plus />
          New variable
        </Link>
      }
    >
      <form class="filters" onSubmit={(event) => event.preventDefault()}>
        <label>
          Path contains{' '}
          <input type="search" value={text} onInput={({ currentTarget }) => filterBy('text')(currentTarget.value)} />
        </label>
        <Choice
          name="Namespace"
          chosen={namespace === '*' ? '' : namespace}
          options={(namespaces.value ?? []).map(({ Name }) => Name)}
          choose={filterBy('namespace')}
        />
      </form>
      {text === '' ? <Content {...place} /> : <Found {...place} text={text} />}
    </Page>
  );
}
