import { Label } from './label.js';

/** Steppe's own version is the build metadata of the API's. Nomad has none. */
const ownVersion = (build: string): string => build.replace(/^.*\+steppe\./, '');

/** The version that an agent runs, and a warning if another one is installed on its machine. */
export function Version({ build, installed }: { readonly build: string; readonly installed: string | undefined }) {
  return (
    <span title={build}>
      {ownVersion(build)}
      {installed === undefined ? null : (
        <>
          {' '}
          <Label status={`${installed} installed`} tone="warning" />
        </>
      )}
    </span>
  );
}
