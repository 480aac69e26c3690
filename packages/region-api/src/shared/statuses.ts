import { oneOf } from '@steppe/http/schema';

export const JOB_STATUS = oneOf<string>('pending', 'running', 'dead');
export const CLIENT_STATUS = oneOf('pending', 'running', 'complete', 'failed', 'lost', 'unknown');
export const DEPLOYMENT_STATUS = oneOf(
  'running',
  'paused',
  'successful',
  'cancelled',
  'failed',
  'initializing',
  'pending',
  'blocked',
  'unblocking',
);
