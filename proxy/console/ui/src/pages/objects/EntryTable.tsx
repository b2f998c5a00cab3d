import { Copy, Download, File, FileImage, FileMusic, FilePlay, FileText, Folder, Pencil } from "lucide-preact";
import type { StoredObject } from "../../api/types";
import { href } from "../../app/router";
import { bytes, dateTime } from "../../lib/format";
import { IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Badge } from "../../ui/Status";
import { Table, type Column } from "../../ui/Table";
import { showObject, snapshotOf } from "./address";
import type { Place } from "./Folder";
import { download, downloadFolder } from "./links";
import { mediaOf } from "./media";
import { Transfer } from "./Transfer";

/** An object, or a folder if it has none. */
export interface Entry {
  key: string;
  object?: StoredObject;
}

const icons = { image: FileImage, video: FilePlay, audio: FileMusic, pdf: FileText, text: FileText, other: File };

export function EntryTable({
  bucket,
  prefix,
  entries,
  selected,
  onSelect,
}: Place & { entries: Entry[]; selected: string[]; onSelect: (keys: string[]) => void }) {
  const all = entries.filter(({ object }) => !object?.deleted).map(({ key }) => key);
  const writable = !snapshotOf(bucket);
  const allSelected = selected.length > 0 && selected.length === all.length;
  const nameOf = (key: string) => key.slice(prefix.length);
  const toggle = (key: string) =>
    onSelect(selected.includes(key) ? selected.filter((other) => other !== key) : [...selected, key]);

  function name({ key, object }: Entry) {
    if (!object) {
      return (
        <a class="item row" href={href("objects", bucket, { prefix: key })}>
          <Folder size={17} class="accent folder" />
          <span class="name">{nameOf(key)}</span>
        </a>
      );
    }
    const Icon = icons[mediaOf(key).kind];
    return (
      <button class="item row" onClick={() => showObject(key)}>
        <Icon size={17} class="muted" />
        <span class="name">{nameOf(key)}</span>
        {object.deleted && <Badge>Deleted</Badge>}
      </button>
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
    cell: ({ key, object }) =>
      !object?.deleted && (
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
        ...(writable ? [selection] : []),
        { title: "Name", kind: "main", cell: name },
        { title: "Size", kind: "number", cell: ({ object }) => object && !object.deleted && bytes(object.size) },
        {
          title: "Modified",
          optional: true,
          cell: ({ object }) => object && <span class="muted">{dateTime(object.modified)}</span>,
        },
        {
          title: "Actions",
          kind: "narrow",
          optional: true,
          cell: ({ key, object }) =>
            !object?.deleted && (
              <>
                <IconButton
                  icon={Download}
                  label={`Download ${nameOf(key)}`}
                  onClick={() => (object ? download({ bucket, key }) : downloadFolder(bucket, key))}
                />
                <IconButton
                  icon={Copy}
                  label={`Copy ${nameOf(key)}`}
                  onClick={() => openDialog(<Transfer source={{ bucket, key }} />)}
                />
                {writable && (
                  <IconButton
                    icon={Pencil}
                    label={`Rename ${nameOf(key)}`}
                    onClick={() => openDialog(<Transfer source={{ bucket, key }} rename />)}
                  />
                )}
              </>
            ),
        },
      ]}
    />
  );
}
