import { ChevronLeft, ChevronRight, CloudUpload, RefreshCw, SearchX, Trash2 } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { hasStatus } from "../../api/errors";
import { listObjects } from "../../api/objects";
import { count } from "../../lib/format";
import { refresh, useQuery } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Check, SearchBox } from "../../ui/Field";
import { Empty, Loaded } from "../../ui/States";
import { DeleteEntries } from "./DeleteEntries";
import { EntryTable, type Entry } from "./EntryTable";
import type { Place } from "./Folder";
import { OpenLocation } from "./OpenLocation";

const pageSize = 100;

interface View {
  /** The start of the names, within the folder. */
  search: string;
  deleted: boolean;
  /** The cursors that led to this page. */
  cursors: string[];
}

async function loadPage({ bucket, prefix }: Place, view: View, signal: AbortSignal) {
  const query = {
    prefix: prefix + view.search,
    delimiter: "/",
    after: view.cursors.at(-1),
    limit: pageSize,
    versions: view.deleted || undefined,
  };
  const page = await listObjects(bucket, query, signal);
  // In a listing of versions, a cursor without a version skips the remaining versions of its key.
  const objects = page.objects.filter((object) => object.name !== prefix && (!view.deleted || object.latest));
  const entries: Entry[] = [...page.prefixes.map((key) => ({ key })), ...objects.map((object) => ({ key: object.name, object }))];
  return { entries, next: page.next };
}

/** One page of a folder. Only that page is loaded, so the size of the folder does not matter. */
export function Listing({ versioned, heading, ...place }: Place & { versioned: boolean; heading: ComponentChildren }) {
  const [view, setView] = useState<View>({ search: "", deleted: false, cursors: [] });
  const [selected, setSelected] = useState<string[]>([]);
  const query = useQuery(JSON.stringify(view), (signal) => loadPage(place, view, signal));
  const { cursors } = view;
  const next = query.data?.next;
  const chosen = selected.filter((key) => query.data?.entries.some((entry) => entry.key === key));

  function show(changes: Partial<View>) {
    setView({ ...view, cursors: [], ...changes });
    setSelected([]);
  }

  return (
    <>
      <div class="row wrap toolbar">
        {heading}
        {chosen.length > 0 && (
          <Button icon={Trash2} kind="danger" onClick={() => openDialog(<DeleteEntries {...place} keys={chosen} />)}>
            Delete {count(chosen.length)} selected
          </Button>
        )}
        {versioned && <Check label="Show deleted" checked={view.deleted} onChange={() => show({ deleted: !view.deleted })} />}
        <SearchBox label="Name starts with" value={view.search} onInput={(search) => show({ search })} />
        <IconButton icon={RefreshCw} label="Refresh" onClick={refresh} />
      </div>
      <Loaded query={query}>
        {({ entries }) => {
          if (entries.length > 0) return <EntryTable {...place} entries={entries} selected={chosen} onSelect={setSelected} />;
          if (view.search || next || cursors.length > 0)
            return (
              <Empty icon={SearchX} title="No matching names">
                The search is case-sensitive, and matches the start of a name.
              </Empty>
            );
          return (
            <Empty icon={CloudUpload} title="This folder is empty">
              Drop files or folders here to upload them.
            </Empty>
          );
        }}
      </Loaded>
      {hasStatus(query.error, 403) && (
        <button class="link centered" onClick={() => openDialog(<OpenLocation bucket={place.bucket} />)}>
          Open a folder by name
        </button>
      )}
      {(next || cursors.length > 0) && (
        <div class="row pager">
          <span class="muted grow" role="status">
            Page {count(cursors.length + 1)}
          </span>
          <Button
            icon={ChevronLeft}
            aria-disabled={cursors.length === 0}
            onClick={() => cursors.length > 0 && show({ cursors: cursors.slice(0, -1) })}
          >
            Previous
          </Button>
          <Button icon={ChevronRight} aria-disabled={!next} onClick={() => next && show({ cursors: [...cursors, next] })}>
            Next
          </Button>
        </div>
      )}
    </>
  );
}
