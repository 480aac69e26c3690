import { Reloadable } from '@steppe/agent-core/di';
import { CertificateIssuer, Reloader } from '@steppe/agent-core/internal';
import { json } from '@steppe/http';
import { ServerEvents } from '@steppe/region/internal';
import { Clock, namedLogger, optional, provide, Startable } from '@steppe/runtime/di';
import { ContainerModule } from 'inversify';
import type { HandlersOf } from '../resource.js';
import { CaRotation } from './ca-rotation.js';
import { CA_API, STEP_BODY } from './contract.js';
import { ServerCa } from './server-ca.js';

export const caModule = new ContainerModule(({ bind }) => {
  provide(
    bind(ServerCa),
    {
      reloader: Reloader,
      issuer: CertificateIssuer,
      events: optional(ServerEvents),
      clock: Clock,
      logger: namedLogger('agent.tls'),
    },
    ({ events, ...deps }) => new ServerCa({ ...deps, record: (change) => events?.recordOwn(change) }),
  );
  bind(Startable).toService(ServerCa);
  bind(Reloadable).toService(ServerCa);
  provide(
    bind(CA_API.handlers),
    { rotation: CaRotation, issuer: CertificateIssuer },
    ({ rotation, issuer }): HandlersOf<typeof CA_API> => ({
      readRotation: async () => {
        const { absent, regions, replaces, servers, stage } = await rotation.survey();
        const names = servers.map(({ server }) => server.name).toSorted();
        return json({ Absent: absent, Regions: regions, Replaces: replaces, Servers: names, Stage: stage });
      },
      advanceRotation: async (request) => {
        const stage = await rotation.advance(await STEP_BODY.read(request), request.signal);
        return json({ CA: await issuer.readBundle(), Stage: stage });
      },
    }),
  );
});
