import { Maximize2, Trash2 } from "lucide-preact";
import { may } from "../../api/caller";
import { getDevice } from "../../api/devices";
import { change, v1 } from "../../api/rest";
import type { Device } from "../../api/types";
import { href, navigate } from "../../app/router";
import { bytes, count, dateTime, exactBytes, plural, sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { CopyField } from "../../ui/CopyField";
import { openDialog } from "../../ui/Dialog";
import { Check, Field } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Card, Facts, PageHeader, Stat } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { Table } from "../../ui/Table";
import { parseDeviceSize } from "./CreateDevice";
import { DeviceState, HowToServe, isUnserved, useOwners } from "./DeviceState";
import { Snapshots } from "./Snapshots";

type Props = { device: Device };

export function DeviceDetail({ name }: { name: string }) {
  const query = useQuery(name, (signal) => getDevice(name, signal), 3000);
  const ownerOf = useOwners();
  const current = query.data;
  return (
    <>
      <PageHeader
        title={name}
        about={current && `Created ${dateTime(current.created)}`}
        back={["Block devices", href("devices")]}
      >
        {current && may("Administer") && current.state !== "removing" && (
          <Button icon={Trash2} onClick={() => openDialog(<RemoveDevice device={current} />)}>
            Remove device
          </Button>
        )}
        {current?.state === "ready" && may("Administer") && (
          <Button icon={Maximize2} onClick={() => openDialog(<Resize device={current} />)}>
            Resize
          </Button>
        )}
      </PageHeader>
      <Loaded query={query}>
        {(device) => (
          <>
            <Condition device={device} />
            <div class="stats">
              <Stat label="Size" value={bytes(device.size)}>
                as hosts see it
              </Stat>
              <Stat label="Used" value={device.used === undefined ? "–" : bytes(device.used)}>
                with snapshots, before redundancy
              </Stat>
              <Stat label="Chunk size" value={bytes(device.chunk_size)}>
                fixed at creation
              </Stat>
              <Stat label="Copies" value={count(device.copies)}>
                of each chunk
              </Stat>
            </div>
            <Card title="Connection" about="How a host reaches the device." actions={<DeviceState device={device} />}>
              {device.url ? (
                <CopyField key={device.url} label="URL" value={device.url} />
              ) : (
                <Notice tone="warn" title="No proxy runs an iSCSI portal">
                  <HowToServe />
                </Notice>
              )}
              <Facts
                rows={[
                  ["Target", <code>{device.target}</code>],
                  ["Owner", ownerOf(device)],
                  ["Allowed initiators", device.initiators.join(", ") || "Any"],
                  ["CHAP user", device.chap_user || "None: the device is open"],
                ]}
              />
            </Card>
            <div class="columns">
              <Snapshots device={device} />
              <Sessions device={device} />
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

/** Says why hosts cannot use the device. */
function Condition({ device }: Props) {
  const jobs = (
    <a class="button" href={href("jobs")}>
      Open jobs
    </a>
  );
  if (device.state === "offline")
    return (
      <Notice tone="bad" title="The device is offline, because data may be lost">
        {sentence(device.offline ?? "")} To bring it back, run <code>ais block accept-loss {device.name}</code>, and then check
        its file system.
      </Notice>
    );
  if (device.state === "cloning")
    return (
      <Notice tone="info" title={`Copying ${device.source}`} action={jobs}>
        Hosts can log in once the job has finished.
      </Notice>
    );
  if (device.state === "removing")
    return (
      <Notice tone="plain" title="The device is being removed" action={jobs}>
        Its name is free once a job has deleted the contents.
      </Notice>
    );
  if (!isUnserved(device) || !device.url) return null; // without a portal, the connection's card says what to do
  return (
    <Notice tone="warn" title="No node serves the device">
      After a failure, another node takes over within seconds. If this stays, start a node that has <code>iscsi-access</code> set.
    </Notice>
  );
}

const Sessions = ({ device: { sessions, target } }: Props) => (
  <Card title="Sessions" about="Hosts that are logged in to the device or a snapshot.">
    {sessions?.length ? (
      <Table
        label="Sessions"
        rows={sessions}
        id={(s) => s.remote + s.target}
        columns={[
          {
            title: "Initiator",
            kind: "main",
            cell: (s) => (
              <>
                <span class="name">{s.initiator}</span>
                <span class="muted small block">
                  {s.remote}
                  {s.target !== target && `, snapshot ${s.target.slice(target.length + 1)}`}
                </span>
              </>
            ),
          },
          { title: "Since", optional: true, cell: (s) => <span class="muted">{dateTime(s.since)}</span> },
        ]}
      />
    ) : (
      <p class="muted">{sessions ? "No host is logged in." : "The sessions are unknown, because the owner does not answer."}</p>
    )}
  </Card>
);

const Resize = ({ device: { name, size } }: Props) => (
  <FormDialog
    title={`Resize ${name}`}
    submit="Resize"
    done="The device was resized."
    onSubmit={async (form) => change("PATCH", v1`/devices/${name}`, { size: await parseDeviceSize(form.text("size")) })}
  >
    <Field
      label="Size"
      name="size"
      required
      defaultValue={exactBytes(size)}
      help="A device can grow while it is in use, but never shrink. Afterwards, rescan it on the host and grow the file system."
    />
  </FormDialog>
);

const RemoveDevice = ({ device: { name, snapshots } }: Props) => (
  <FormDialog
    title={`Remove ${name}`}
    submit="Remove"
    confirm={name}
    done="The device is being removed."
    onSubmit={async (form, signal) => {
      const reply = await change("DELETE", v1`/devices/${name}`, undefined, { force: form.has("force") });
      if (!signal.aborted) navigate(href("devices"));
      return reply;
    }}
  >
    <p>The device and its data are deleted. This cannot be undone.</p>
    <Check
      name="force"
      label="Force it"
      help={`Also disconnects hosts that are logged in${snapshots.length ? `, and deletes ${plural(snapshots.length, "snapshot")}` : ""}.`}
    />
  </FormDialog>
);
