import { useAllowed, type Need } from '../../data/use-allowed.js';

export const writeVolumes = (namespace: string): Need => `NsOpAnyOf ${namespace} csi-write-volume`;

export const useMayReadPlugins = (): boolean => useAllowed('GET /v1/plugin/csi/any');

export function useMayCreateCsiVolumes(): boolean {
  const mayReadPlugins = useMayReadPlugins();
  return useAllowed(writeVolumes('*')) && mayReadPlugins;
}
