import { valueOf } from '../facts/fact.js';
import { eachServer, isServer, settingsOf, type Check, type Finding } from './check.js';

const SAME =
  'Give every server the same extension blocks and versions, and restart those that you change. Until then, rules and routes depend on which server leads or answers.';
const LOAD =
  'Add the extension to its configuration, and restart it; during an upgrade, upgrade it. If you have removed the extension on purpose, retire each rule with `steppe operator api -X DELETE /v1/steppe/rule/NAME`, because jobs are refused without it. Other data does no harm: pass -skip=extensions.data.';

export const EXTENSION_CHECKS: readonly Check[] = [
  {
    id: 'extensions.servers',
    judge: ({ region }) => {
      const all = new Set(
        region.agents.filter(isServer).flatMap(({ settings }) => valueOf(settings)?.extensions ?? []),
      );
      return eachServer(region, settingsOf, ({ extensions }, { subject }): readonly Finding[] => {
        const lacking = [...all].filter((name) => !extensions.includes(name));
        const cause = `It lacks extensions that other servers have: ${lacking.join(', ')}`;
        return lacking.length === 0 ? [] : [{ severity: 'warning', subject, cause, remedy: SAME }];
      });
    },
  },
  {
    id: 'extensions.data',
    judge: ({ region }) =>
      eachServer(region, settingsOf, ({ orphaned }, { subject }): readonly Finding[] => {
        const cause = `The state has data of an extension that it lacks: ${orphaned.join(', ')}`;
        return orphaned.length === 0 ? [] : [{ severity: 'warning', subject, cause, remedy: LOAD }];
      }),
  },
];
