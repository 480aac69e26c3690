import type { AllocFileInfo } from '@steppe/api';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../data/client.js';
import { readText } from '../data/read-text.js';
import { saveFile } from '../data/save-file.js';
import { problemOf } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Action } from './action.js';
import { DataTable } from './data-table.js';
import { Moment } from './moment.js';
import { formatBytes } from '../data/units.js';

/** Files are shown up to this size. */
const MAX_SHOWN = 256 * 1_024;

/** Reads something, and again when its key changes. */
function useOnce<T>(key: string, read: () => Promise<T>): { readonly value?: T; readonly problem?: string } {
  const [outcome, setOutcome] = useState<{ readonly value?: T; readonly problem?: string }>({});
  useEffect(() => {
    let isLatest = true;
    setOutcome({});
    read().then(
      (value) => isLatest && setOutcome({ value }),
      (error: unknown) => isLatest && setOutcome({ problem: problemOf(error) }),
    );
    return () => {
      isLatest = false;
    };
  }, [key]);
  return outcome;
}

/** The beginning of a file. @param size - its size in bytes; 0 if that is unknown */
function FileView({ id, path, size }: { readonly id: string; readonly path: string; readonly size: number }) {
  const { value: text, problem } = useOnce(`${id} ${path}`, () =>
    readText('/v1/client/fs/readat/{id}', { id, path, offset: 0, limit: MAX_SHOWN }),
  );
  const save = async (): Promise<undefined> => {
    await saveFile(path.slice(path.lastIndexOf('/') + 1), '/v1/client/fs/cat/{id}', { id, path });
    return undefined;
  };
  return (
    <figure>
      <figcaption>
        {path}
        {size > MAX_SHOWN ? `, the first ${formatBytes(MAX_SHOWN)}` : ''} <Action run={save}>Save</Action>
      </figcaption>
      <Problem text={problem} />
      {text === undefined ? null : <pre tabIndex={0}>{text || <span class="quiet">The file is empty.</span>}</pre>}
    </figure>
  );
}

const Problem = ({ text }: { readonly text: string | undefined }) =>
  text === undefined ? null : (
    <p class="problem" role="alert">
      {text}
    </p>
  );

/** The directories and files of an allocation. What is open is in the address: the path of a directory ends with a slash. */
export function Files({ id }: { readonly id: string }) {
  const [{ path = '/' }, change] = useQuery();
  const directory = path.slice(0, path.lastIndexOf('/') + 1) || '/';
  const { value: files, problem } = useOnce(`${id} ${directory}`, () =>
    client.get('/v1/client/fs/ls/{id}', { id, path: directory }),
  );
  const steps = directory.split('/').filter((name) => name !== '');
  const open = (wanted: string): void => change({ path: wanted === '/' ? '' : wanted });
  return (
    <>
      <p class="path">
        <button onClick={() => open('/')}>allocation</button>
        {steps.map((name, index) => (
          <button key={`${index} ${name}`} onClick={() => open(`/${steps.slice(0, index + 1).join('/')}/`)}>
            {name}
          </button>
        ))}
      </p>
      <Problem text={problem} />
      <DataTable<AllocFileInfo>
        caption="Files"
        nothing={files === undefined ? (problem === undefined ? 'Loading…' : '') : 'The directory is empty.'}
        rows={files ?? []}
        keyOf={({ Name }) => Name}
        columns={[
          {
            name: 'Name',
            by: ({ Name }) => Name,
            show: ({ Name, IsDir }) => (
              <button
                onClick={() => open(`${directory}${Name}${IsDir ? '/' : ''}`)}
              >{`${Name}${IsDir ? '/' : ''}`}</button>
            ),
          },
          {
            name: 'Size',
            by: ({ Size }) => Size,
            show: ({ Size, IsDir }) => (IsDir ? '' : formatBytes(Size)),
            isNumber: true,
          },
          { name: 'Changed', by: ({ ModTime }) => ModTime, show: ({ ModTime }) => <Moment at={Date.parse(ModTime)} /> },
        ]}
      />
      {path.endsWith('/') ? null : (
        <FileView id={id} path={path} size={files?.find(({ Name }) => `${directory}${Name}` === path)?.Size ?? 0} />
      )}
    </>
  );
}
