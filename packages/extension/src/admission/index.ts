export { JobAdmission } from './job-admission.js';
export type { AdmissionOperation, AdmissionRequest, AdmissionResult } from './job-admission.js';
