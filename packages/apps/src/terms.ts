/** How the refusals that concern the choice of an app name the settings of their caller. */
export interface Terms {
  readonly name: string;
  readonly otherName: string;
  readonly namespace: string;
  readonly force: string;
  readonly useOwnName: (name: string) => string;
  readonly useOwnNamespace: string;
  readonly separateOrAdopt: string;
}

export const COMMAND_TERMS: Terms = {
  name: '-name',
  otherName: 'another -name',
  namespace: '-namespace',
  force: '-force',
  useOwnName: () => 'leave out -name',
  useOwnNamespace: 'leave out -namespace',
  separateOrAdopt: 'Leave out -name or -target. If it does belong there, deploy it once with both and -force.',
};

export const LIBRARY_TERMS: Terms = {
  name: 'readApp',
  otherName: 'another name for readApp',
  namespace: 'the option "namespace" of the client',
  force: 'the option "force"',
  useOwnName: (name) => `pass "${name}" to readApp`,
  useOwnNamespace: 'give the client another namespace',
  separateOrAdopt:
    'Pass another name to readApp, or leave out the option "target". If it does belong there, deploy it once with the option "force".',
};
