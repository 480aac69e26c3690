export interface CloudCall {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: string;
}

type Reply = readonly [status: number, body: string];

const json = (value: object): Reply => [200, JSON.stringify(value)];
const ROLE = { AccessKeyId: 'ASIAOFROLE', SecretAccessKey: 'secret-of-role', Token: 'session-of-role' };
const OF_AWS: Readonly<Record<string, Reply>> = {
  '/latest/dynamic/instance-identity/document': json({ region: 'eu-test-1' }),
  '/latest/meta-data/iam/security-credentials/': [200, 'agents'],
  '/latest/meta-data/iam/security-credentials/agents': json(ROLE),
};
const OF_GCE: Readonly<Record<string, Reply>> = {
  '/computeMetadata/v1/project/project-id': [200, 'shop'],
  '/computeMetadata/v1/instance/service-accounts/default/token': json({ access_token: 'token-of-instance' }),
};

/** The instance listings and metadata services of EC2 and GCE, without a transport. A page has one server. */
export class FakeCloud {
  /** The instances with the tag `role=server` in EC2, and with that label and the network tag `server` in GCE. */
  servers: readonly string[] = [];
  readonly calls: CloudCall[] = [];

  answer(call: CloudCall): Reply {
    this.calls.push(call);
    const { method, url, headers } = call;
    if (headers['x-aws-ec2-metadata-token'] === 'imds-token') return OF_AWS[url.pathname] ?? [404, ''];
    if (headers['metadata-flavor'] === 'Google') return OF_GCE[url.pathname] ?? [404, ''];
    switch (`${method} ${url.pathname}`) {
      case 'PUT /latest/api/token':
        return 'x-aws-ec2-metadata-token-ttl-seconds' in headers ? [200, 'imds-token'] : [400, ''];
      case 'GET /task-role':
        return json({ ...ROLE, AccessKeyId: 'ASIAOFTASK' });
      case 'POST /oauth':
        return json({ access_token: 'token-of-file' });
      case 'POST /':
        return this.#describeInstances(call);
      case 'GET /compute/v1/projects/shop/aggregated/instances':
        return this.#listInstances(Number(url.searchParams.get('pageToken')));
      default:
        return [401, ''];
    }
  }

  /** Refuses other filters with an error that quotes the credentials, as AWS does for a wrong signature. */
  #describeInstances({ headers, body }: CloudCall): Reply {
    const filters = 'tag%3Arole&Filter.1.Value.1=server&Filter.2.Name=instance-state-name&Filter.2.Value.1=running';
    if (!body.includes(filters)) {
      const message = `token ${String(headers['x-amz-security-token'])}`;
      return [403, `<Response><Error><Code>AuthFailure</Code><Message>${message}</Message></Error></Response>`];
    }
    const page = Number(new URLSearchParams(body).get('NextToken'));
    const xml = `<?xml version="1.0" encoding="UTF-8"?>
      <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
        <reservationSet><item><groupSet/><instancesSet><item>
          <networkInterfaceSet><item>
            <privateIpAddress>127.9.9.9</privateIpAddress>
            <ipv6AddressesSet><item><ipv6Address>2001:db8::${page + 1}</ipv6Address></item></ipv6AddressesSet>
          </item></networkInterfaceSet>
          <privateIpAddress>${this.servers[page] ?? ''}</privateIpAddress>
          ${page === 0 ? '<ipAddress>192.0.2.1</ipAddress>' : ''}
        </item></instancesSet></item></reservationSet>
        <nextToken>${this.#tokenAfter(page)}</nextToken>
      </DescribeInstancesResponse>`;
    return [200, xml];
  }

  #listInstances(page: number): Reply {
    const other = { networkIP: '127.9.9.9' };
    const networkInterfaces = [{ networkIP: this.servers[page] }, other];
    const server = { tags: { items: ['server'] }, labels: { role: 'server' }, networkInterfaces };
    const items = {
      'zones/empty': {},
      [`zones/west-${page}`]: { instances: [server, { networkInterfaces: [other] }] },
    };
    return json({ items, nextPageToken: this.#tokenAfter(page) });
  }

  #tokenAfter(page: number): string {
    return page + 1 < this.servers.length ? `${page + 1}` : '';
  }
}
