// This module has the upgrade notes about the `node` driver and about proxies.
import type { Job, Task } from '@steppe/api';
import type { Machine, Note } from './note.js';

/**
 * The directories of Steppe's own programs in the jobs of apps, the ingress, backups and notifications. These programs
 * export nothing, so they do not need `run`.
 */
const OWN_PROGRAMS = ['local/helper', 'local/program'];

function mayNeedRun({ Driver, Config, Artifacts }: Task): boolean {
  const module = Config?.['module'];
  const isOwnProgram = OWN_PROGRAMS.some(
    (directory) =>
      typeof module === 'string' &&
      module.startsWith(`${directory}/`) &&
      Artifacts?.some(({ RelativeDest }) => RelativeDest === directory),
  );
  return Driver === 'node' && Config?.['run'] === undefined && !isOwnProgram;
}

export const RUN_NOTE: Note<Job> = {
  version: '0.7.0',
  applies: ({ TaskGroups }) => TaskGroups?.some(({ Tasks }) => Tasks?.some(mayNeedRun)) === true,
  needsAction: true,
  text: 'A task of the node driver does not set run. If its module exports a default function, it may fail, or run without a call of that function, when it next starts on an upgraded node. Before you upgrade nodes, set run = "function" to have the function called, or else run = "program". For an app, deploy with -run=function or -run=program.',
};

export const PROXY_NOTE: Note<Machine> = {
  version: '0.7.0',
  applies: ({ environment }) => {
    const has = (name: string): boolean => Boolean(environment[name] || environment[name.toLowerCase()]);
    return has('ALL_PROXY') && !(has('HTTP_PROXY') && has('HTTPS_PROXY'));
  },
  text: 'Artifacts, logins, auto-join and the OTLP exporter no longer follow ALL_PROXY. If the agent has that variable, give it HTTP_PROXY and HTTPS_PROXY.',
};
