import { Copy, Download, File, FileImage, FileMusic, FilePlay, FileText, Folder, History, Pencil } from "lucide-preact";
import type { PublicAccess } from "../../api/public";
import type { Schema, StoredObject } from "../../api/types";
import { href } from "../../app/router";
import { bytes, dateTime, plural } from "../../lib/format";
import { IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Badge } from "../../ui/Status";
import { Table, type Column } from "../../ui/Table";
import { PublicBadge } from "../buckets/Sharing";
import { showObject } from "./address";
import type { Place } from "./Folder";
import { download, downloadFolder } from "./links";
import { mediaOf } from "./media";
import { restoringNewest } from "./Restore";
import { RestoreFolder } from "./RestoreFolder";
import type { Rights } from "./rights";
import { Transfer } from "./Transfer";

/** An object, or a folder if it has none. */
export interface Entry {
  key: string;
  object?: StoredObject;
  /** A folder is deleted if all its objects are. */
  deleted?: boolean;
}

interface Props extends Place {
  entries: Entry[];
  sizes?: Map<string, Schema["FolderSize"]>;
  access?: PublicAccess;
  rights: Rights;
  showsDeleted: boolean;
  selected: string[];
  onSelect: (keys: string[]) => void;
}

const icons = { image: FileImage, video: FilePlay, audio: FileMusic, pdf: FileText, text: FileText, other: File };

export function EntryTable({ bucket, prefix, entries, sizes, access, rights, showsDeleted, selected, onSelect }: Props) {
  const all = entries.filter(({ deleted }) => !deleted).map(({ key }) => key);
  const allSelected = selected.length > 0 && selected.length === all.length;
  const nameOf = (key: string) => key.slice(prefix.length);
  const toggle = (key: string) =>
    onSelect(selected.includes(key) ? selected.filter((other) => other !== key) : [...selected, key]);

  function name({ key, object, deleted }: Entry) {
    if (!object) {
      return (
        <a class="item row" href={href("objects", bucket, { prefix: key, deleted: showsDeleted ? "true" : "" })}>
          <Folder size={17} class="accent folder" />
          <span class="row wrap">
            <span class="name">{nameOf(key)}</span>
            {deleted && <Badge>Deleted</Badge>}
            <PublicBadge access={access} prefix={key} />
          </span>
        </a>
      );
    }
    const Icon = icons[mediaOf(key).kind];
    return (
      <button class="item row" onClick={() => showObject(key)}>
        <Icon size={17} class="muted" />
        <span class="name">{nameOf(key)}</span>
        {deleted && <Badge>Deleted</Badge>}
      </button>
    );
  }

  function size({ key, object, deleted }: Entry) {
    if (object) return !deleted && bytes(object.size);
    const folder = sizes?.get(key);
    return (
      folder && (
        <>
          {bytes(folder.bytes)}
          <span class="muted small block">{plural(folder.objects, "object")}</span>
        </>
      )
    );
  }

  function actions({ key, object, deleted }: Entry) {
    if (deleted) {
      const dialog = object ? restoringNewest({ bucket, key }) : <RestoreFolder bucket={bucket} prefix={key} />;
      const allowed = object ? rights.write : rights.restore;
      return allowed && <IconButton icon={History} label={`Restore ${nameOf(key)}`} onClick={() => openDialog(dialog)} />;
    }
    return (
      <>
        <IconButton
          icon={Download}
          label={`Download ${nameOf(key)}`}
          onClick={() => (object ? download({ bucket, key }) : downloadFolder(bucket, key))}
        />
        <IconButton icon={Copy} label={`Copy ${nameOf(key)}`} onClick={() => openDialog(<Transfer source={{ bucket, key }} />)} />
        {rights.delete && (
          <IconButton
            icon={Pencil}
            label={`Rename ${nameOf(key)}`}
            onClick={() => openDialog(<Transfer source={{ bucket, key }} rename />)}
          />
        )}
      </>
    );
  }

  const selection: Column<Entry> = {
    title: "Selection",
    kind: "narrow",
    header: (
      <input
        type="checkbox"
        aria-label="Select all on this page"
        checked={allSelected}
        onChange={() => onSelect(allSelected ? [] : all)}
      />
    ),
    cell: ({ key, deleted }) =>
      !deleted && (
        <input
          type="checkbox"
          aria-label={`Select ${nameOf(key)}`}
          checked={selected.includes(key)}
          onChange={() => toggle(key)}
        />
      ),
  };

  return (
    <Table
      label="Objects"
      rows={entries}
      id={({ key }) => key}
      columns={[
        ...(rights.delete ? [selection] : []),
        {
          title: "Name",
          kind: "main",
          // A phone has no room for a column of actions. An object has them in its panel, and a folder below its name.
          cell: (entry) => (
            <>
              {name(entry)}
              {!entry.object && <div class="phone-only below-name">{actions(entry)}</div>}
            </>
          ),
        },
        { title: "Size", kind: "number", cell: size },
        {
          title: "Modified",
          optional: true,
          cell: ({ object }) => object && <span class="muted">{dateTime(object.modified)}</span>,
        },
        { title: "Actions", kind: "narrow", optional: true, cell: actions },
      ]}
    />
  );
}
