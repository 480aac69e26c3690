/** The address of a job, as in Nomad's web interface. */
export const jobLink = ({ ID, Namespace }: { readonly ID: string; readonly Namespace: string }): string =>
  `/jobs/${encodeURIComponent(ID)}@${encodeURIComponent(Namespace)}`;
