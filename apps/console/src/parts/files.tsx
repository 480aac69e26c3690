import type { AllocFileInfo } from '@steppe/api';
import { Download, File, Folder, Lock } from 'lucide-preact';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../data/client.js';
import { readText } from '../data/read-text.js';
import { saveFile } from '../data/save-file.js';
import { failureOf } from '../data/problem-of.js';
import { useLive } from '../data/use-live.js';
import { useQuery } from '../data/use-query.js';
import { Action } from './action.js';
import { Card } from './card.js';
import { DataTable, type Column } from './data-table.js';
import { Empty } from './empty.js';
import { Loading } from './loading.js';
import { Moment } from './moment.js';
import { formatBytes } from '../data/units.js';

/** Files are shown up to this size. */
const MAX_SHOWN = 256 * 1_024;

interface Outcome<T> {
  readonly value?: T | undefined;
  readonly problem?: string;
  readonly status?: number;
}

/** Reads something, and again when its key changes. */
function useOnce<T>(key: string, read: () => Promise<T>): Outcome<T> {
  const [outcome, setOutcome] = useState<Outcome<T>>({});
  useEffect(() => {
    let isLatest = true;
    setOutcome({});
    read().then(
      (value) => isLatest && setOutcome({ value }),
      (error: unknown) => isLatest && setOutcome(failureOf(error)),
    );
    return () => {
      isLatest = false;
    };
  }, [key]);
  return outcome;
}

/** Why something cannot be read. A restricted token is normal, so a refusal is not an alert. */
const Failure = ({ problem, status }: Outcome<unknown>) =>
  status === 403 ? (
    <Empty icon={Lock} title={problem} />
  ) : (
    <p class="problem" role="alert">
      {problem}
    </p>
  );

/** The beginning of a file. A symbolic link is followed, and one that leads to a directory is opened as that. */
function FileView({
  id,
  path,
  open,
}: {
  readonly id: string;
  readonly path: string;
  readonly open: (path: string) => void;
}) {
  const outcome = useOnce(`${id} ${path}`, async () => {
    // A listing has the size and kind of a link itself, and not those of its target.
    const { IsDir, Size } = await client.get('/v1/client/fs/stat/{id}', { id, path });
    const text = IsDir
      ? undefined
      : await readText('/v1/client/fs/readat/{id}', { id, path, offset: 0, limit: MAX_SHOWN });
    return { isDirectory: IsDir, size: Size, text };
  });
  const { value, problem } = outcome;
  const { isDirectory = false, size = 0, text } = value ?? {};
  useEffect(() => void (isDirectory && open(`${path}/`)), [isDirectory]);
  const name = path.slice(path.lastIndexOf('/') + 1);
  const save = async (): Promise<undefined> => {
    await saveFile(name, '/v1/client/fs/cat/{id}', { id, path });
    return undefined;
  };
  const actions = (
    <>
      {size > MAX_SHOWN ? (
        <span class="quiet">{`The first ${formatBytes(MAX_SHOWN)} of ${formatBytes(size)}`}</span>
      ) : null}
      <Action icon={Download} run={save}>
        Download
      </Action>
    </>
  );
  const content = () => {
    if (problem !== undefined) return <Failure {...outcome} />;
    if (text === undefined) return <Loading />;
    if (text === '') return <Empty icon={File} title="The file is empty." />;
    if (text.includes('\0')) return <Empty icon={File} title="This is not a text file." />;
    return <pre tabIndex={0}>{text}</pre>;
  };
  return (
    <Card title={name} actions={problem === undefined ? actions : undefined}>
      {content()}
    </Card>
  );
}

/** The directories and files of an allocation. What is open is in the address: the path of a directory ends with a slash. */
export function Files({ id }: { readonly id: string }) {
  const [{ path = '/' }, change] = useQuery();
  const directory = path.slice(0, path.lastIndexOf('/') + 1) || '/';
  const listing = useLive('/v1/client/fs/ls/{id}', { id, path: directory });
  const { value: files, problem } = listing;
  const steps = directory.split('/').filter((name) => name !== '');
  const open = (wanted: string): void => change({ path: wanted === '/' ? '' : wanted });
  const columns: readonly Column<AllocFileInfo>[] = [
    {
      name: 'Name',
      by: ({ Name }) => Name,
      show: ({ Name, IsDir }) => (
        <button
          class="file-name"
          title={Name}
          aria-current={`${directory}${Name}` === path}
          onClick={() => open(`${directory}${Name}${IsDir ? '/' : ''}`)}
        >
          {IsDir ? <Folder /> : <File />}
          <span>{`${Name}${IsDir ? '/' : ''}`}</span>
        </button>
      ),
    },
    {
      name: 'Size',
      by: ({ Size }) => Size,
      show: ({ Size, IsDir, FileMode }) => (IsDir ? null : FileMode.startsWith('L') ? 'link' : formatBytes(Size)),
      isNumber: true,
    },
    {
      name: 'Modified',
      by: ({ ModTime }) => Date.parse(ModTime),
      show: ({ ModTime }) => <Moment at={Date.parse(ModTime)} />,
      isNumber: true,
      isMinor: true,
    },
  ];
  const isFileOpen = !path.endsWith('/');
  return (
    <div class={isFileOpen ? 'files with-file' : 'files'}>
      <Card title="Files">
        <p class="path" role="group" aria-label="Path">
          <button onClick={() => open('/')}>allocation</button>
          {steps.map((name, index) => (
            <button key={`${index} ${name}`} onClick={() => open(`/${steps.slice(0, index + 1).join('/')}/`)}>
              {name}
            </button>
          ))}
        </p>
        {problem !== undefined ? (
          <Failure {...listing} />
        ) : files === undefined ? (
          <Loading />
        ) : (
          <DataTable
            caption="Directory"
            nothing="The directory is empty."
            icon={Folder}
            rows={files.toSorted((a, b) => Number(b.IsDir) - Number(a.IsDir))}
            keyOf={({ Name }) => Name}
            columns={columns}
          />
        )}
      </Card>
      {isFileOpen ? (
        <FileView key={path} id={id} path={path} open={(target) => change({ path: target }, { replace: true })} />
      ) : null}
    </div>
  );
}
