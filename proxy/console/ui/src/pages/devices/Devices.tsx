import { Cylinder, Plus } from "lucide-preact";
import { may } from "../../api/caller";
import { get, v1 } from "../../api/rest";
import type { Device, Schema } from "../../api/types";
import { href, useSearch, type Route } from "../../app/router";
import { bytes, plural } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { SearchBox } from "../../ui/Field";
import { PageHeader } from "../../ui/Layout";
import { Empty, Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";
import { CreateDevice } from "./CreateDevice";
import { DeviceDetail } from "./DeviceDetail";
import { DeviceState, HowToServe, useOwners } from "./DeviceState";

export const Devices = ({ route }: { route: Route }) => (route.name ? <DeviceDetail name={route.name} /> : <DeviceList />);

function DeviceList() {
  const query = useQuery("devices", (signal) => get<Schema["DeviceList"]>(v1`/devices`, signal), 3000);
  const [filter, setFilter] = useSearch();
  return (
    <>
      <PageHeader title="Block devices" about="Virtual disks that hosts reach over iSCSI.">
        <SearchBox label="Filter devices" value={filter} onInput={setFilter} />
        {may("Administer") && (
          <Button kind="primary" icon={Plus} onClick={() => openDialog(<CreateDevice />)}>
            Create a device
          </Button>
        )}
      </PageHeader>
      <div class="card">
        <Loaded query={query}>
          {({ devices: all, portal }) => {
            const rows = all.filter((d) => d.name.includes(filter.trim().toLowerCase()));
            if (all.length === 0) return <NoDevices served={!!portal} />;
            return rows.length > 0 ? <DeviceTable rows={rows} /> : <Empty icon={Cylinder} title="No device matches the filter" />;
          }}
        </Loaded>
      </div>
    </>
  );
}

const NoDevices = ({ served }: { served: boolean }) => (
  <Empty
    icon={Cylinder}
    title="No devices yet"
    action={
      may("Administer") && (
        <Button kind="primary" icon={Plus} onClick={() => openDialog(<CreateDevice />)}>
          Create your first device
        </Button>
      )
    }
  >
    A device takes space only where it is written. {!served && <HowToServe />}
  </Empty>
);

function DeviceTable({ rows }: { rows: Device[] }) {
  const ownerOf = useOwners();
  return (
    <Table
      label="Block devices"
      rows={rows}
      id={(d) => d.serial}
      columns={[
        {
          title: "Name",
          kind: "main",
          cell: (d) => (
            <div class="row wrap">
              <a class="item row" href={href("devices", d.name)}>
                <Cylinder size={16} class="accent" />
                <span class="name">{d.name}</span>
              </a>
              {d.snapshots.length > 0 && (
                <span class="optional">
                  <Badge>{plural(d.snapshots.length, "snapshot")}</Badge>
                </span>
              )}
            </div>
          ),
        },
        { title: "Size", kind: "number", cell: (d) => bytes(d.size) },
        { title: "Used", kind: "number", optional: true, cell: (d) => (d.used === undefined ? "–" : bytes(d.used)) },
        { title: "Owner", optional: true, cell: ownerOf },
        { title: "State", cell: (d) => <DeviceState device={d} /> },
      ]}
    />
  );
}
