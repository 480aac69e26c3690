export { JobAdmission } from './job-admission.js';
export type {
  AdmissionContext,
  AdmissionOperation,
  AdmissionReader,
  AdmissionRequest,
  AdmissionResult,
} from './job-admission.js';
