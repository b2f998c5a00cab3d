import { Database } from "lucide-preact";
import { useEffect } from "preact/hooks";
import { may } from "../../api/caller";
import { listBuckets } from "../../api/rest";
import { href, type Route } from "../../app/router";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { PageHeader } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { describeUsage } from "../buckets/Backend";
import { NoBuckets } from "../buckets/Buckets";
import { Folder } from "./Folder";
import { ObjectDetail } from "./ObjectDetail";
import { OpenLocation } from "./OpenLocation";

export function Objects({ route }: { route: Route }) {
  if (!route.name) return <BucketChoice />;
  const prefix = route.query.get("prefix") ?? "";
  const key = route.query.get("object");
  return (
    <>
      <Folder key={`${route.name}/${prefix}`} bucket={route.name} prefix={prefix} />
      {key && <ObjectDetail key={`${route.name}?${key}`} bucket={route.name} name={key} />}
    </>
  );
}

function BucketChoice() {
  const query = useQuery("buckets", listBuckets);
  const only = query.data?.length === 1 ? query.data[0]?.name : undefined;
  useEffect(() => void (only && location.replace(href("objects", only))), [only]);
  return (
    <>
      <PageHeader title="Objects" about="Choose a bucket.">
        {!may("Administer") && <Button onClick={() => openDialog(<OpenLocation />)}>Open by name</Button>}
      </PageHeader>
      <Loaded query={query}>
        {(buckets) =>
          buckets.length === 0 ? (
            <div class="card">
              <NoBuckets />
            </div>
          ) : (
            <div class="tiles">
              {buckets.map(({ name, usage, backend }) => (
                <a key={name} class="card choice" href={href("objects", name)}>
                  <span class="empty-icon accent">
                    <Database size={20} />
                  </span>
                  <span class="grow">
                    <span class="strong block name">{name}</span>
                    {usage && <span class="muted small">{describeUsage(usage, backend)}</span>}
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
