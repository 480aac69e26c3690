import {
  Box,
  Boxes,
  Braces,
  Cpu,
  File,
  FolderTree,
  HardDrive,
  History,
  KeyRound,
  Layers,
  ListChecks,
  LogIn,
  Network,
  Plug,
  Rocket,
  ScrollText,
  Server,
  SquareTerminal,
  Users,
  Waypoints,
  Zap,
  type LucideIcon,
} from 'lucide-preact';
import { Label, toneOf } from '../label.js';
import { Moment } from '../moment.js';
import type { Item, Kind } from './item.js';

const ICONS: Readonly<Record<Kind, LucideIcon>> = {
  Recent: History,
  'This page': Zap,
  Pages: File,
  Actions: Zap,
  Jobs: Boxes,
  Nodes: Cpu,
  Servers: Server,
  Services: Waypoints,
  Allocations: Box,
  'Task groups': Layers,
  Tasks: SquareTerminal,
  Deployments: Rocket,
  Evaluations: ListChecks,
  Variables: Braces,
  Volumes: HardDrive,
  'CSI plugins': Plug,
  Namespaces: FolderTree,
  'Node pools': Network,
  Policies: ScrollText,
  Roles: Users,
  Tokens: KeyRound,
  'Auth methods': LogIn,
};

/** A name with the typed text in bold. */
function Marked({ name, text }: { readonly name: string; readonly text: string }) {
  const at = text === '' ? -1 : name.toLowerCase().indexOf(text.toLowerCase());
  if (at < 0) return <>{name}</>;
  return (
    <>
      {name.slice(0, at)}
      <mark>{name.slice(at, at + text.length)}</mark>
      {name.slice(at + text.length)}
    </>
  );
}

interface OptionProps {
  readonly id: string;
  readonly item: Item;
  readonly text: string;
  readonly isActive: boolean;
  readonly onPoint: () => void;
  readonly onChoose: () => void;
}

/** A row of the palette. */
export function Option({ id, item, text, isActive, onPoint, onChoose }: OptionProps) {
  const { kind, title, details = [], status, at, keys, icon: Icon = ICONS[kind] } = item;
  return (
    <div
      id={id}
      role="option"
      aria-selected={isActive}
      class={item.isDestructive === true ? 'destructive' : undefined}
      // Rows that appear below a resting pointer must not take the selection.
      onPointerMove={({ movementX, movementY }) => (movementX !== 0 || movementY !== 0) && onPoint()}
      onClick={onChoose}
    >
      <Icon />
      <span class="palette-title">
        <Marked name={title} text={text} />
      </span>
      <span class="palette-details">
        <Marked
          name={details.filter((detail) => detail !== '').join(' · ')}
          text={item.ids === undefined ? '' : text}
        />
      </span>
      {at === undefined ? null : <Moment at={at} />}
      {status === undefined ? null : (
        <span class="palette-status">
          <Label status={status.text} tone={status.tone ?? toneOf(status.text)} />
        </span>
      )}
      {keys === undefined ? null : (
        <span class="palette-keys" aria-hidden="true">
          {keys.map((key) => (
            <kbd key={key}>{key}</kbd>
          ))}
        </span>
      )}
    </div>
  );
}
