import { FilePlus, FolderOpen, LayoutTemplate } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { fetchJobFile, type JobBase, type JobFile } from '../data/job-source.js';
import { UNSAVED, useLeaveGuard } from '../data/leave-guard.js';
import { capitalized } from '../data/message-text.js';
import { counted } from '../data/units.js';
import { problemOf } from '../data/problem-of.js';
import { useNamespace } from '../data/use-namespace.js';
import { useQuery } from '../data/use-query.js';
import { Callout } from '../parts/callout.js';
import { Card } from '../parts/card.js';
import { CodeEditor } from '../parts/code-editor.js';
import { Loading } from '../parts/loading.js';
import { NamespaceChoice } from '../parts/namespace-choice.js';
import { Page } from '../parts/page.js';
import { isDraft, keepDraft, readDraft, replaceDraft } from './new-job/draft.js';
import { EXAMPLE } from './new-job/example.js';
import { readText } from './new-job/file-text.js';
import { PlanPart } from './new-job/plan-part.js';
import { ChooseTemplate, SaveTemplate } from './new-job/templates-part.js';
import { useJobCheck, type JobCheck } from './new-job/use-job-check.js';
import { usePlan } from './new-job/use-plan.js';
import { ValuesPart } from './new-job/values-part.js';

function statusOf(file: JobFile, { file: checked, isChecked, inSource, inValues }: JobCheck): string {
  const errors = inSource.length + inValues.length;
  if (checked === file && errors > 0) return counted(errors, 'error');
  if (file.source === EXAMPLE) return 'Example';
  if (!isDraft(file.source)) return '';
  if (checked !== file) return 'Checking…';
  return isChecked ? 'No syntax errors' : 'Not checked';
}

/** The proposed namespace is for a new job, so a draft keeps its own. */
function draftIn(namespace: string | undefined): JobFile {
  const draft = readDraft();
  return namespace === undefined || isDraft(draft.source) ? draft : { ...draft, namespace };
}

function OpenFile({ open }: { readonly open: (file: File) => Promise<void> }) {
  return (
    <label class="button">
      <FolderOpen />
      Open a file
      <input
        class="unseen"
        type="file"
        onChange={({ currentTarget }) => {
          const [chosen] = currentTarget.files ?? [];
          // The same file can be chosen again.
          if (chosen !== undefined) void open(chosen).finally(() => (currentTarget.value = ''));
        }}
      />
    </label>
  );
}

/** Writes a job file, shows what it would change, and submits it. */
export function NewJob() {
  const [{ job: edited, namespace = 'default' }, changeQuery] = useQuery();
  const proposed = useNamespace();
  const [file, setFile] = useState(() => draftIn(proposed));
  const [isKept, setKept] = useState(true);
  const [replaced, setReplaced] = useState<JobFile>();
  const [unopened, setUnopened] = useState<{ readonly what: string; readonly why: string }>();
  const [panel, setPanel] = useState<'choose' | 'save'>();
  const [check, report] = useJobCheck(file);
  const [needsLocalFiles, setNeedsLocalFiles] = useState(false);
  // A draft that the browser keeps is not lost, so it needs no question.
  const planning = usePlan(report, useLeaveGuard(isKept ? undefined : UNSAVED));

  /** Files and namespaces arrive by themselves, while the user writes. */
  const latest = useRef(file);
  const write = (changes: Partial<JobFile>): void => {
    latest.current = { ...latest.current, ...changes };
    setFile(latest.current);
    setKept(keepDraft(latest.current));
    if (changes.source !== undefined) setUnopened(undefined);
  };
  useEffect(() => {
    if (edited === undefined) return;
    let isWanted = true;
    const open = async (): Promise<void> => {
      const opened = await fetchJobFile({ id: edited, namespace });
      if (!isWanted) return;
      setReplaced(replaceDraft(opened.file));
      setNeedsLocalFiles(opened.needsLocalFiles);
      write(opened.file);
    };
    void open()
      .catch((error: unknown) => setUnopened({ what: `job "${edited}"`, why: problemOf(error) }))
      // A reload keeps what the user has changed since.
      .finally(() => isWanted && changeQuery({ job: '', namespace: '' }, { replace: true }));
    return () => {
      isWanted = false;
    };
  }, [edited, namespace]);

  const toggle = (name: 'choose' | 'save') => ({
    'aria-expanded': panel === name,
    onClick: () => setPanel(panel === name ? undefined : name),
  });
  const openFile = (chosen: File): Promise<void> =>
    readText(chosen).then(
      (source) => write({ source, base: undefined }),
      (error: unknown) => setUnopened({ what: 'file', why: problemOf(error) }),
    );
  const use = (source: string): void => {
    write({ source, variables: '', base: undefined });
    setPanel(undefined);
  };
  const restore = (draft: JobFile): void => {
    write(draft);
    setReplaced(undefined);
  };

  const rebase = (base: JobBase): void => {
    write({ base });
    planning.plan(latest.current);
  };

  if (edited !== undefined) {
    return (
      <Page title="Run a job" parents={[['Jobs', '/jobs']]}>
        <Loading />
      </Page>
    );
  }
  return (
    <Page
      title="Run a job"
      parents={[['Jobs', '/jobs']]}
      actions={
        <>
          <OpenFile open={openFile} />
          <button {...toggle('choose')}>
            <LayoutTemplate />
            Start from a template
          </button>
          <button {...toggle('save')}>
            <FilePlus />
            Save as template
          </button>
        </>
      }
    >
      <div class="stack">
        {unopened === undefined ? null : (
          <Callout tone="danger" title={`The ${unopened.what} could not be opened`} isAlert>
            <p>{capitalized(unopened.why)}</p>
          </Callout>
        )}
        {replaced === undefined ? null : (
          <Callout tone="info" title="This job file has replaced your draft">
            <div class="actions">
              <button onClick={() => restore(replaced)}>Restore your draft</button>
            </div>
          </Callout>
        )}
        {needsLocalFiles && file.base !== undefined ? (
          <Callout tone="info" title="This is the job as JSON">
            <p>Its job file needs files or values from its author's machine. The JSON has their contents.</p>
          </Callout>
        ) : null}
        {isKept ? null : (
          <Callout tone="warning" title="This draft is too large for the browser to keep">
            <p>It is lost when you leave the page.</p>
          </Callout>
        )}
        {panel === 'choose' ? <ChooseTemplate source={file.source} use={use} /> : null}
        {panel === 'save' ? <SaveTemplate file={file} /> : null}
        <div class="job-editor">
          <Card
            title="Job specification"
            actions={<NamespaceChoice chosen={file.namespace} choose={(chosen) => write({ namespace: chosen })} />}
          >
            <CodeEditor
              label="Job file"
              value={file.source}
              onChange={(source) => write({ source })}
              problems={check.inSource}
              status={statusOf(file, check)}
            />
          </Card>
          <div class="stack">
            <ValuesPart file={file} problems={check.inValues} write={(variables) => write({ variables })} />
            <PlanPart
              file={file}
              planning={planning}
              rebase={rebase}
              reopen={(base) => changeQuery({ job: base.id, namespace: base.namespace }, { replace: true })}
            />
          </div>
        </div>
      </div>
    </Page>
  );
}
