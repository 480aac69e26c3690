import { useState } from 'preact/hooks';
import { Link } from 'wouter-preact';
import { Action } from '../../parts/action.js';
import { DataTable } from '../../parts/data-table.js';
import { NamespaceChoice } from '../../parts/namespace-choice.js';
import { Shown } from '../../parts/shown.js';
import { writeVariable } from '../variables/change-variable.js';
import { pathProblem } from '../variables/path-problem.js';
import { variableLink } from '../variables/variable-address.js';
import type { JobTemplate } from './job-templates.js';
import { FOLDER, useJobTemplates } from './job-templates.js';

interface TemplatesProps {
  /** The job file that the user has written. */
  readonly source: string;
  readonly write: (source: string) => void;
}

function Choose({ source, write }: TemplatesProps) {
  const templates = useJobTemplates();
  const consequence = source.trim() === '' ? {} : { consequence: 'The template will replace your draft.' };
  return (
    <section aria-labelledby="templates">
      <h2 id="templates">Templates</h2>
      <Shown live={templates}>
        {(rows) => (
          <DataTable<JobTemplate>
            caption="Templates"
            rows={rows}
            keyOf={({ variable }) => variableLink(variable)}
            nothing={'There are no templates yet. "Save as template" creates one from the job file below.'}
            columns={[
              {
                name: 'Template',
                by: ({ name }) => name,
                show: ({ name, variable }) => <Link href={variableLink(variable)}>{name}</Link>,
              },
              { name: 'Description', show: ({ description }) => description },
              {
                name: 'Namespace',
                by: ({ variable }) => variable.Namespace,
                show: ({ variable }) => variable.Namespace,
              },
              {
                name: 'Use',
                show: (template) => (
                  <Action
                    {...consequence}
                    run={() => {
                      write(template.source);
                      return Promise.resolve(undefined);
                    }}
                  >
                    Use
                  </Action>
                ),
              },
            ]}
          />
        )}
      </Shown>
    </section>
  );
}

function Save({ source }: Pick<TemplatesProps, 'source'>) {
  const templates = useJobTemplates();
  const [name, setName] = useState('');
  const [description, setDescription] = useState('');
  const [namespace, setNamespace] = useState('default');
  const key = { Path: `${FOLDER}${name}`, Namespace: namespace };
  const existing = templates.value?.find(({ variable }) => variableLink(variable) === variableLink(key));
  const problem = name === '' ? undefined : pathProblem(key.Path);
  const save = async (): Promise<string> => {
    const items = { template: source, description };
    const conflict = await writeVariable(key, items, existing?.variable.ModifyIndex ?? 0);
    if (conflict !== undefined) throw new Error('This template has just been modified. Review it first.');
    return 'Saved.';
  };
  return (
    <section aria-labelledby="save-template">
      <h2 id="save-template">Save as template</h2>
      <div class="place">
        <NamespaceChoice chosen={namespace} choose={setNamespace} />
        <label>
          Template name
          <input autocomplete="off" value={name} onInput={({ currentTarget }) => setName(currentTarget.value)} />
        </label>
      </div>
      <label>
        Description
        <input value={description} onInput={({ currentTarget }) => setDescription(currentTarget.value)} />
      </label>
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
    </section>
  );
}

/** Lets users start with a template, and keep a job file as one. */
export function TemplatesPart(props: TemplatesProps) {
  const [opened, setOpened] = useState<'choose' | 'save'>();
  const button = (name: 'choose' | 'save', text: string) => (
    <button type="button" aria-expanded={opened === name} onClick={() => setOpened(opened === name ? undefined : name)}>
      {text}
    </button>
  );
  return (
    <div class="stacked">
      <div class="actions">
        {button('choose', 'Start from a template')}
        {button('save', 'Save as template')}
      </div>
      {opened === 'choose' ? <Choose {...props} /> : null}
      {opened === 'save' ? <Save source={props.source} /> : null}
    </div>
  );
}
