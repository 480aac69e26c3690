import { reportIn } from '@steppe/api/internal';

/** The agent's health has one of the first two fields, autopilot's has the third. */
const FIELDS = ['server', 'client', 'Healthy'];

/**
 * The report with which a health route says that something is unhealthy.
 * @throws the error itself if it is anything else, such as the JSON error of a proxy
 */
export function healthReportIn(error: unknown): unknown {
  const report = reportIn(error) as object;
  if (FIELDS.some((field) => field in report)) return report;
  throw error;
}
