import type { Page, Variable } from '@steppe/api';
import { client } from '../../data/client.js';
import type { Live } from '../../data/live-query.js';
import { useWatch } from '../../data/use-live.js';

/** Templates are variables in this directory, as in Nomad's web interface. */
export const TEMPLATES_DIRECTORY = 'nomad/job-templates/';
const MAX_TEMPLATES = 200;

/** A job file that users start new jobs with. */
export interface JobTemplate {
  readonly name: string;
  readonly description: string;
  readonly source: string;
  readonly variable: Variable;
}

const templateOf = (variable: Variable): JobTemplate => {
  const { template = '', description = '' } = variable.Items ?? {};
  return { name: variable.Path.slice(TEMPLATES_DIRECTORY.length), description, source: template, variable };
};

/** Follows the templates of all namespaces that the user may read. */
export const useJobTemplates = (): Live<readonly JobTemplate[]> =>
  useWatch('templates', async (change, signal): Promise<Page<readonly JobTemplate[]>> => {
    const asked = { namespace: '*', prefix: TEMPLATES_DIRECTORY, per_page: MAX_TEMPLATES, ...change };
    const { value, index } = await client.page('/v1/vars', asked, { signal });
    const variables = await Promise.all(
      value.map(({ Path: path, Namespace: namespace }) =>
        // Some tokens may see that there is a template, but not read it.
        client.get('/v1/var/{path}', { path, namespace }, { signal }).catch(() => undefined),
      ),
    );
    const templates = variables.filter((variable) => variable !== undefined).map(templateOf);
    return { value: templates, ...(index === undefined ? {} : { index }) };
  });
