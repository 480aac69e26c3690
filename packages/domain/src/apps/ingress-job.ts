/** The job of `steppe ingress`. Its namespace identifies it, because any job can copy an ID or metadata. */
export const INGRESS_JOB = { id: 'steppe-ingress', namespace: 'steppe-ingress' } as const;

export const isIngress = (namespace: string, jobId: string): boolean =>
  namespace === INGRESS_JOB.namespace && jobId === INGRESS_JOB.id;
