import { fillResources } from './fill-resources.js';
import { fillService } from './fill-service.js';
import { blockIn, isAbsent, merged, textIn, withBlock, withEach, type DocumentBlock } from './job-document.js';

/** Defaults that a task inherits from its group and its job. */
export interface InheritedDefaults {
  /** Restart policy of the group. */
  readonly restart: DocumentBlock;
  readonly names: { readonly job: string; readonly group: string };
  readonly vaultNamespace: string;
}

/** Default destination of artifacts. */
const ARTIFACTS_DIR = 'local/';

/** Defaults of a task that are not in its schema. */
export function fillTask(given: DocumentBlock, { restart, names, vaultNamespace }: InheritedDefaults): DocumentBlock {
  const task = {
    ...given,
    RestartPolicy: merged(restart, blockIn(given, 'RestartPolicy')),
    Resources: fillResources(blockIn(given, 'Resources')),
    LogConfig: given['LogConfig'] ?? {},
  };
  const secured = withBlock(task, 'Vault', (vault) =>
    merged({ Namespace: vaultNamespace }, { ...vault, ChangeSignal: signalIn(vault) ?? 'SIGHUP' }),
  );
  const supplied = withEach(withEach(secured, 'Artifacts', fillArtifact), 'Templates', fillTemplate);
  const scaled = withEach(supplied, 'ScalingPolicies', (policy) => merged({ Min: 0 }, policy));
  const base = `${names.job}-${names.group}-${textIn(given, 'Name')}`;
  return withEach(scaled, 'Services', (service) => fillService(service, base));
}

/** A single file keeps its name. */
function fillArtifact(artifact: DocumentBlock): DocumentBlock {
  const isFile = textIn(artifact, 'GetterMode') === 'file';
  const name = isFile ? textIn(artifact, 'GetterSource').split('/').at(-1) : '';
  return merged({ RelativeDest: `${ARTIFACTS_DIR}${name}` }, artifact);
}

function fillTemplate(template: DocumentBlock): DocumentBlock {
  const isSignalled = textIn(template, 'ChangeMode') === 'signal';
  return { ...template, ChangeSignal: signalIn(template) ?? (isSignalled ? 'SIGHUP' : '') };
}

/** `undefined` if no signal is given. An empty one is an error, and is kept. */
const signalIn = (block: DocumentBlock): string | undefined =>
  isAbsent(block['ChangeSignal']) ? undefined : textIn(block, 'ChangeSignal').toUpperCase();
