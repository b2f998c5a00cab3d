import { Database, FolderOpen } from "lucide-preact";
import { useEffect } from "preact/hooks";
import { may } from "../../api/caller";
import { listEntrances, type Entrance } from "../../api/folders";
import { href, type Route } from "../../app/router";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { PageHeader } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { describeUsage } from "../buckets/Backend";
import { NoBuckets } from "../buckets/Buckets";
import { snapshotOf } from "./address";
import { Folder, SnapshotFolder } from "./Folder";
import { ObjectDetail } from "./ObjectDetail";
import { OpenLocation } from "./OpenLocation";

export function Objects({ route }: { route: Route }) {
  if (!route.name) return <BucketChoice />;
  const prefix = (route.query.get("prefix") ?? "").replace(/[^/]$/, "$&/"); // an address typed by hand may lack the slash
  const key = route.query.get("object");
  const View = snapshotOf(route.name) ? SnapshotFolder : Folder;
  return (
    <>
      <View key={`${route.name}/${prefix}`} bucket={route.name} prefix={prefix} />
      {key && <ObjectDetail key={`${route.name}?${key}`} bucket={route.name} name={key} />}
    </>
  );
}

const linkTo = ({ bucket, prefix }: Entrance) => href("objects", bucket, { prefix });

function BucketChoice() {
  const query = useQuery("entrances", listEntrances);
  const only = query.data?.length === 1 ? linkTo(query.data[0]!) : undefined;
  useEffect(() => void (only && location.replace(only)), [only]);
  return (
    <>
      <PageHeader title="Objects" about="Choose a bucket or folder.">
        {!may("Administer") && <Button onClick={() => openDialog(<OpenLocation />)}>Open by name</Button>}
      </PageHeader>
      <Loaded query={query}>
        {(entrances) =>
          entrances.length === 0 ? (
            <div class="card">
              <NoBuckets />
            </div>
          ) : (
            <div class="tiles">
              {entrances.map(({ bucket, prefix, details }) => (
                <a key={`${bucket}/${prefix}`} class="card choice" href={linkTo({ bucket, prefix })}>
                  <span class="empty-icon accent">{prefix ? <FolderOpen size={20} /> : <Database size={20} />}</span>
                  <span class="grow">
                    <span class="strong block name">{prefix ? `${bucket}/${prefix}` : bucket}</span>
                    {details?.usage && <span class="muted small">{describeUsage(details.usage, details.backend)}</span>}
                  </span>
                </a>
              ))}
            </div>
          )
        }
      </Loaded>
    </>
  );
}
