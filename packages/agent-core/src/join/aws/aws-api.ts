import type { JoinSettings } from '@steppe/config/internal';
import { AwsV4Signer } from 'aws4fetch';
import type { CloudSession } from '../cloud-session.js';
import { AwsIdentity } from './aws-identity.js';

/** Sends a signed POST request. @returns the body of the reply */
export type AwsApi = (headers: Readonly<Record<string, string>>, body: string) => Promise<string>;

const DOMAINS = {
  china: { classic: 'amazonaws.com.cn', dualStack: 'api.amazonwebservices.com.cn' },
  others: { classic: 'amazonaws.com', dualStack: 'api.aws' },
};

export async function connectToAws(settings: JoinSettings, session: CloudSession): Promise<AwsApi> {
  const identity = new AwsIdentity(settings, session);
  const region = await identity.findRegion();
  const { accessKeyId, secretAccessKey, sessionToken } = await identity.findCredentials();
  const keys = {
    accessKeyId: session.conceal(accessKeyId),
    secretAccessKey,
    ...(sessionToken && { sessionToken: session.conceal(sessionToken) }),
  };
  // The classic name is the default, because VPC endpoints do not serve the dual-stack one.
  const isDualStack = session.environment['AWS_USE_DUALSTACK_ENDPOINT']?.toLowerCase() === 'true';
  const domain = DOMAINS[region.startsWith('cn-') ? 'china' : 'others'][isDualStack ? 'dualStack' : 'classic'];
  const { service = 'ec2', endpoint: url = `https://${service}.${region}.${domain}/` } = settings;
  return async (headers, body) => {
    const request = { url, method: 'POST', headers, body };
    const datetime = new Date(session.clock.now()).toISOString().replace(/[:-]|\.\d{3}/g, '');
    const signed = await new AwsV4Signer({ ...request, ...keys, service, region, datetime }).sign();
    return session.fetchText({ ...request, headers: Object.fromEntries(signed.headers) });
  };
}
