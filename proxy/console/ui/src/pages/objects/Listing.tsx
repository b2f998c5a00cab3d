import { ChevronLeft, ChevronRight, CloudUpload, History, RefreshCw, SearchX, Sigma, Trash2 } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { hasStatus } from "../../api/errors";
import { listObjects, measureFolder } from "../../api/objects";
import type { PublicAccess } from "../../api/public";
import type { StoredObject } from "../../api/types";
import { route, setParameters, useSearch } from "../../app/router";
import { count, plural, sentence, sizeWithSaving } from "../../lib/format";
import { refresh, useQuery } from "../../lib/query";
import { useStore } from "../../lib/store";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Check, SearchBox } from "../../ui/Field";
import { Empty, Loaded } from "../../ui/States";
import { DeleteEntries } from "./DeleteEntries";
import { EntryTable, type Entry } from "./EntryTable";
import type { Place } from "./Folder";
import { OpenLocation } from "./OpenLocation";
import { OwnFolders } from "./OwnFolders";
import { RestoreFolder } from "./RestoreFolder";
import type { Rights } from "./rights";

const pageSize = 100;

interface View {
  /** The start of the names, within the folder. */
  search: string;
  deleted: boolean;
  /** The key after which the page starts. */
  after?: string;
}

/** How many listings fill one page under “Show deleted”, where the versions of a few keys can use up a listing. */
const listingsMax = 20;

async function loadPage({ bucket, prefix }: Place, view: View, signal: AbortSignal) {
  const query = { prefix: prefix + view.search, delimiter: "/", after: view.after };
  const folders: string[] = [];
  const objects: StoredObject[] = [];
  let next = view.after;
  for (let listings = 1; listings <= listingsMax; listings++) {
    // In a listing of versions, a cursor without a version skips the remaining versions of its key.
    const limit = pageSize - folders.length - objects.length;
    const page = await listObjects(bucket, { ...query, after: next, limit, versions: view.deleted || undefined }, signal);
    folders.push(...page.prefixes);
    objects.push(...page.objects.filter((object) => object.name !== prefix && (!view.deleted || object.latest)));
    next = page.next;
    if (!next || !view.deleted || folders.length + objects.length === pageSize) break;
  }
  // A folder is deleted if a plain listing of the same names lacks it. One that has given up early proves nothing.
  const live = view.deleted && folders.length > 0 && (await listObjects(bucket, { ...query, limit: 2 * pageSize }, signal));
  const covers = live && (!live.next || live.objects.length + live.prefixes.length > pageSize);
  const entries: Entry[] = [
    ...folders.map((key) => ({ key, deleted: covers && !live.prefixes.includes(key) })),
    ...objects.map((object) => ({ key: object.name, object, deleted: object.deleted })),
  ];
  return { entries, next };
}

interface Props extends Place {
  versioned: boolean;
  heading: ComponentChildren;
  access?: PublicAccess;
  rights: Rights;
}

/** One page of a folder. Only that page is loaded, so the size of the folder does not matter. */
export function Listing({ versioned, heading, access, rights, ...place }: Props) {
  const parameters = useStore(route).query;
  const [search, setSearch] = useSearch({ after: undefined, page: undefined });
  const view: View = { search, deleted: parameters.has("deleted"), after: parameters.get("after") ?? undefined };
  const viewKey = JSON.stringify(view);
  const query = useQuery(viewKey, (signal) => loadPage(place, view, signal));
  const next = query.data?.next;
  // The sizes are of the names that the list shows, so another search needs another click.
  const start = place.prefix + search;
  const [measured, setMeasured] = useState<string>();
  const measuring = measured === start;
  const sizes = useQuery(`${measuring} ${start}`, async (signal) =>
    measuring ? measureFolder(place.bucket, start, signal) : undefined,
  );
  const total = sizes.data?.get(start);
  const [selection, setSelection] = useState({ viewKey, keys: [] as string[] });
  const chosen = selection.keys.filter(
    (key) => selection.viewKey === viewKey && query.data?.entries.some((entry) => entry.key === key && !entry.deleted),
  );
  const setSelected = (keys: string[]) => setSelection({ viewKey, keys });

  // A listing has no way backwards, so the history entry keeps the cursors of the earlier pages. A shared link lacks them.
  const earlier: string[] = history.state?.earlier ?? [];
  const page = view.after ? Number(parameters.get("page")) || 2 : 1;
  const turn = (after: string | undefined, number: number, cursors: string[]) =>
    setParameters({ after, page: after && String(number) }, { state: { earlier: cursors } });

  return (
    <>
      <div class="row wrap toolbar">
        {heading}
        {chosen.length > 0 && (
          <Button icon={Trash2} kind="danger" onClick={() => openDialog(<DeleteEntries {...place} keys={chosen} />)}>
            Delete {count(chosen.length)} selected
          </Button>
        )}
        {rights.delete && search && chosen.length === 0 && !!query.data?.entries.some((entry) => !entry.deleted) && (
          <Button icon={Trash2} onClick={() => openDialog(<DeleteEntries {...place} search={search} />)}>
            Delete all matches
          </Button>
        )}
        {rights.restore && query.data?.entries.some((entry) => entry.deleted) && (
          <Button icon={History} onClick={() => openDialog(<RestoreFolder {...place} search={search} />)}>
            {search ? "Restore all matches" : place.prefix ? "Restore this folder" : "Restore all deleted"}
          </Button>
        )}
        {measuring ? (
          <span class="muted" role="status">
            {total
              ? `${plural(total.objects, "object")}, ${sizeWithSaving(total)}${search && " in the matches"}`
              : sizes.error
                ? sentence(sizes.error.message)
                : "Counting…"}
          </span>
        ) : (
          <Button icon={Sigma} onClick={() => setMeasured(start)}>
            Folder sizes
          </Button>
        )}
        {versioned && (
          <Check
            label="Show deleted"
            checked={view.deleted}
            onChange={() => setParameters({ deleted: view.deleted ? "" : "true", after: "", page: "" })}
          />
        )}
        <SearchBox label="Name starts with" value={view.search} onInput={setSearch} />
        <IconButton icon={RefreshCw} label="Refresh" onClick={refresh} />
      </div>
      <Loaded query={query}>
        {({ entries }) => {
          if (entries.length > 0)
            return (
              <EntryTable
                {...place}
                entries={entries}
                sizes={sizes.data}
                access={access}
                rights={rights}
                showsDeleted={view.deleted}
                selected={chosen}
                onSelect={setSelected}
              />
            );
          if (next || view.after)
            return (
              <Empty icon={SearchX} title="This page is empty">
                {next ? "More names may follow on the next page." : "The remaining names are on the earlier pages."}
              </Empty>
            );
          if (view.search)
            return (
              <Empty icon={SearchX} title="No matching names">
                The search is case-sensitive, and matches the start of a name.
              </Empty>
            );
          return (
            <Empty icon={CloudUpload} title="This folder is empty">
              {rights.write && "Drop files or folders here to upload them."}
            </Empty>
          );
        }}
      </Loaded>
      {hasStatus(query.error, 403) && <OwnFolders bucket={place.bucket} />}
      {hasStatus(query.error, 403) && (
        <button class="link centered" onClick={() => openDialog(<OpenLocation bucket={place.bucket} />)}>
          Open a folder by name
        </button>
      )}
      {(next || view.after) && (
        <div class="row pager">
          <span class="muted grow" role="status">
            Page {count(page)}
          </span>
          <Button
            icon={ChevronLeft}
            aria-disabled={!view.after}
            onClick={() => turn(earlier.at(-1), page - 1, earlier.slice(0, -1))}
          >
            {page > 2 && earlier.length === 0 ? "First page" : "Previous"}
          </Button>
          <Button
            icon={ChevronRight}
            aria-disabled={!next}
            onClick={() => next && turn(next, page + 1, [...earlier, view.after ?? ""])}
          >
            Next
          </Button>
        </div>
      )}
    </>
  );
}
