import type { JoinSettings } from '@steppe/config/internal';
import { CloudSession, FORM, readPages, type CloudContext } from '../cloud-session.js';
import { connectToAws, type AwsApi } from './aws-api.js';
import { listEcsTasks } from './ecs-tasks.js';
import { xmlTexts } from './xml-texts.js';

const ROOT = 'DescribeInstancesResponse';
const PUBLIC_ADDRESSES: ReadonlyMap<string, string> = new Map([
  ['public_v4', 'ipAddress'],
  ['public_v6', 'networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address'],
]);

/** `provider=aws`: the addresses of the running EC2 instances or ECS tasks with a tag. */
export async function discover(settings: JoinSettings, context: CloudContext): Promise<readonly string[]> {
  const api = await connectToAws(settings, new CloudSession(context));
  return (settings['service'] === 'ecs' ? listEcsTasks : listInstances)(settings, api);
}

function listInstances(settings: JoinSettings, api: AwsApi): Promise<readonly string[]> {
  const { tag_key: key = '', tag_value: value = '', addr_type: type = '' } = settings;
  // The whole path, because each interface of an instance has a `privateIpAddress` too.
  const path = `${ROOT}/reservationSet/item/instancesSet/item/${PUBLIC_ADDRESSES.get(type) ?? 'privateIpAddress'}`;
  return readPages(async (token) => {
    const form = new URLSearchParams({
      Action: 'DescribeInstances',
      Version: '2016-11-15',
      'Filter.1.Name': `tag:${key}`,
      'Filter.1.Value.1': value,
      'Filter.2.Name': 'instance-state-name',
      'Filter.2.Value.1': 'running',
      ...(token && { NextToken: token }),
    });
    const xml = await api(FORM, form.toString());
    if (!xml.includes(`</${ROOT}>`)) throw new Error(`the reply is no ${ROOT}`);
    return [xmlTexts(xml, path), xmlTexts(xml, `${ROOT}/nextToken`)[0]];
  });
}
