import { Globe, Keyboard, KeyRound, LogIn, LogOut, Play, Plus } from 'lucide-preact';
import { useLocation } from 'wouter-preact';
import { mayLeave } from '../../data/leave-guard.js';
import { changeRegion } from '../../data/region.js';
import { setToken, token } from '../../data/session.js';
import { hasAcl, useAllowed } from '../../data/use-allowed.js';
import { useEntries } from '../../data/use-entries.js';
import { useLinksInNamespace } from '../../data/use-namespace.js';
import { shownRegion, useRegions } from '../../data/use-regions.js';
import { BUILT_IN, sectionOf, type Section } from '../../navigation.js';
import { ACCESS_KINDS, accessListLink, KIND_NAMES, newAccessLink } from '../../pages/access/access-link.js';
import { CHANGE_ACCESS } from '../../pages/access/change-access.js';
import { useMayCreateCsiVolumes } from '../../pages/csi/csi-access.js';
import { ASKED, SIGN_IN } from '../sign-in-link.js';
import type { Item } from './item.js';
import { openOverlay } from './open.js';

const pageOf = ({ title, icon, href, page, key, aliases = [] }: Section): Item => ({
  kind: 'Pages',
  title,
  icon,
  aliases,
  keys: key === undefined ? undefined : ['g', key],
  ...(page === undefined ? { run: () => void open(href, '_blank', 'noopener,noreferrer') } : { href }),
});

const accessTab = (title: string, href: string, ...aliases: readonly string[]): Item => ({
  kind: 'Pages',
  title,
  aliases,
  details: ['Access'],
  icon: KeyRound,
  href,
});

const ACCESS_TABS = [
  accessTab('Tokens', accessListLink('token')),
  accessTab('Policies', accessListLink('policy')),
  accessTab('Roles', accessListLink('role')),
  accessTab('Auth methods', accessListLink('method'), 'Single sign-on', 'SSO', 'OIDC', 'JWT'),
  accessTab('Binding rules', accessListLink('rule')),
  accessTab('Explain', '/access?tab=explain'),
];

const creation = (what: string, href: string): Item => ({
  kind: 'Actions',
  title: `New ${what}`,
  aliases: [`Create ${what}`],
  icon: Plus,
  href,
});

const only = (isOffered: boolean, ...items: readonly Item[]): readonly Item[] => (isOffered ? items : []);

/** All pages, and the actions that are possible on any of them. */
export function useCommands(): readonly Item[] {
  const [path, go] = useLocation();
  const entries = useEntries(path).value ?? [];
  const regions = useRegions('').filter((name) => name !== shownRegion);
  const mayRun = useAllowed('NsOpAnyOf * submit-job register-job');
  const mayCreateVolume = useAllowed('NsOpAnyOf * host-volume-create host-volume-register');
  const mayCreateCsiVolume = useMayCreateCsiVolumes();
  const mayManage = useAllowed(CHANGE_ACCESS);
  const inNamespace = useLinksInNamespace();
  const isSignedIn = token() !== '';
  const kind = 'Actions';
  return [
    ...[...BUILT_IN, ...entries.map(sectionOf)].map(pageOf),
    ...only(hasAcl, ...ACCESS_TABS),
    ...only(mayRun, {
      kind,
      title: 'Run a job',
      aliases: ['New job', 'Submit job'],
      icon: Play,
      href: inNamespace('/jobs/run'),
    }),
    // Permissions for variables depend on the path, which is not known yet.
    creation('variable', inNamespace('/variables/new')),
    ...only(mayCreateVolume, creation('volume', inNamespace('/storage/volumes/new'))),
    ...only(mayCreateCsiVolume, creation('CSI volume', inNamespace('/storage/volumes/new-csi'))),
    ...only(mayManage, creation('namespace', '/namespaces?new=namespace')),
    ...only(hasAcl && mayManage, ...ACCESS_KINDS.map((what) => creation(KIND_NAMES[what], newAccessLink(what)))),
    ...regions.map(
      (name): Item => ({
        kind,
        title: `Change region to ${name}`,
        aliases: [`Switch region ${name}`],
        icon: Globe,
        run: () => changeRegion(name),
      }),
    ),
    {
      kind,
      title: 'Keyboard shortcuts',
      aliases: ['Help'],
      icon: Keyboard,
      keys: ['?'],
      run: () => openOverlay('help'),
    },
    ...only(hasAcl, {
      kind,
      title: isSignedIn ? 'Sign in with another token' : 'Sign in',
      aliases: ['Log in'],
      icon: LogIn,
      run: () => go(SIGN_IN, { state: ASKED }),
    }),
    ...only(hasAcl && isSignedIn, {
      kind,
      title: 'Sign out',
      aliases: ['Log out'],
      icon: LogOut,
      run: () => void (mayLeave() && setToken('')),
    }),
  ];
}
