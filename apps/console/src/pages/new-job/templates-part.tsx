import { LayoutTemplate } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import type { JobFile } from '../../data/job-source.js';
import { shortened } from '../../data/message-text.js';
import { Action } from '../../parts/action.js';
import { Card } from '../../parts/card.js';
import { DataTable } from '../../parts/data-table.js';
import { NamespaceChoice } from '../../parts/namespace-choice.js';
import { Shown } from '../../parts/shown.js';
import { writeVariable } from '../variables/change-variable.js';
import { pathProblem } from '../variables/path-problem.js';
import { variableLink } from '../variables/variable-address.js';
import { isDraft } from './draft.js';
import { EXAMPLE } from './example.js';
import { TEMPLATES_DIRECTORY, useJobTemplates, type JobTemplate } from './job-templates.js';

interface ChooseProps {
  /** The job file in the editor. */
  readonly source: string;
  readonly use: (source: string) => void;
}

/** Lets users start with a template. */
export function ChooseTemplate({ source, use }: ChooseProps) {
  const templates = useJobTemplates();
  const consequence = isDraft(source) ? { consequence: 'The template will replace your draft.' } : {};
  const start = (text: string) => (): Promise<undefined> => {
    use(text);
    return Promise.resolve(undefined);
  };
  return (
    <Card
      title="Templates"
      actions={
        <Action {...consequence} run={start(EXAMPLE)}>
          Use the example
        </Action>
      }
    >
      <Shown live={templates}>
        {(rows) => (
          <DataTable<JobTemplate>
            caption="Templates"
            rows={rows}
            keyOf={({ variable }) => variableLink(variable)}
            icon={LayoutTemplate}
            nothing="No templates yet"
            hint={<p>"Save as template" creates one from the job file below.</p>}
            columns={[
              {
                name: 'Template',
                by: ({ name }) => name,
                show: ({ name, variable }) => <Link href={variableLink(variable)}>{name}</Link>,
              },
              { name: 'Description', isProse: true, show: ({ description }) => shortened(description, 300) },
              {
                name: 'Namespace',
                by: ({ variable }) => variable.Namespace,
                show: ({ variable }) => variable.Namespace,
              },
              {
                name: 'Actions',
                show: (template) => (
                  <Action {...consequence} run={start(template.source)}>
                    Use
                  </Action>
                ),
              },
            ]}
          />
        )}
      </Shown>
    </Card>
  );
}

/** Keeps a job file as a template. */
export function SaveTemplate({ file }: { readonly file: JobFile }) {
  const { source } = file;
  const templates = useJobTemplates();
  const [name, setName] = useState('');
  const [description, setDescription] = useState('');
  const [namespace, setNamespace] = useState(file.namespace);
  const key = { Path: `${TEMPLATES_DIRECTORY}${name}`, Namespace: namespace };
  const existing = templates.value?.find(({ variable }) => variableLink(variable) === variableLink(key));
  const problem = name === '' ? undefined : pathProblem(key.Path);
  const save = async (): Promise<string> => {
    // The form does not show what the template already has, so an empty description keeps the stored one.
    const items = {
      ...existing?.variable.Items,
      template: source,
      description: description || (existing?.description ?? ''),
    };
    const conflict = await writeVariable(key, items, existing?.variable.ModifyIndex ?? 0);
    if (conflict !== undefined) throw new Error('This template has just been modified. Review it first.');
    return `Saved the template "${name}".`;
  };
  return (
    <Card title="New template">
      <div class="form-fields">
        <NamespaceChoice chosen={namespace} choose={setNamespace} />
        <label>
          Template name
          <input autocomplete="off" value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} />
        </label>
        <label>
          Description
          <input value={description} onInput={({ currentTarget }) => setDescription(currentTarget.value)} />
        </label>
      </div>
      {problem === undefined ? null : <p class="problem">{problem}</p>}
      <div class="actions">
        {existing === undefined ? (
          <Action run={save} isDisabled={name === '' || problem !== undefined || source.trim() === ''}>
            Save the template
          </Action>
        ) : (
          <Action run={save} consequence={`The job file below replaces the template "${name}".`}>
            Replace the template
          </Action>
        )}
      </div>
    </Card>
  );
}
