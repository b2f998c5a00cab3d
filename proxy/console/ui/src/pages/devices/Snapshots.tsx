import { Camera, CopyPlus, Link, Trash2 } from "lucide-preact";
import { may } from "../../api/caller";
import { change, v1 } from "../../api/rest";
import type { Device, Schema } from "../../api/types";
import { bytes, dateTime } from "../../lib/format";
import { Button, IconButton } from "../../ui/Button";
import { CopyField } from "../../ui/CopyField";
import { Modal, openDialog, useClose } from "../../ui/Dialog";
import { Check } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Card } from "../../ui/Layout";
import { Table } from "../../ui/Table";
import { CloneDevice, NameField } from "./CreateDevice";

type Props = { device: Device; snapshot: Schema["DeviceSnapshot"] };

const fullName = ({ device, snapshot }: Props) => `${device.name}@${snapshot.name}`;

export const Snapshots = ({ device }: { device: Device }) => (
  <Card
    title="Snapshots"
    about="Read-only states of the device. To restore one, clone it or run 'ais block rollback'."
    actions={
      may("Administer") &&
      device.state === "ready" && (
        <Button icon={Camera} aria-label="Take a snapshot" onClick={() => openDialog(<TakeSnapshot device={device} />)}>
          <span class="optional">Take a snapshot</span>
        </Button>
      )
    }
  >
    {device.snapshots.length === 0 ? (
      <p class="muted">There are no snapshots. To clone the device, take one first.</p>
    ) : (
      <Table
        label="Snapshots"
        rows={device.snapshots}
        id={({ name }) => name}
        columns={[
          {
            title: "Name",
            kind: "main",
            cell: (s) => (
              <>
                <span class="name strong">{s.name}</span>
                <span class="muted small block">{dateTime(s.created)}</span>
              </>
            ),
          },
          { title: "Size", kind: "number", optional: true, cell: (s) => bytes(s.size) },
          { title: "Actions", kind: "narrow", cell: (snapshot) => <Actions device={device} snapshot={snapshot} /> },
        ]}
      />
    )}
  </Card>
);

function Actions(props: Props) {
  const { name, url } = props.snapshot;
  return (
    <>
      {url && <IconButton icon={Link} label={`Show the URL of ${name}`} onClick={() => openDialog(<Address {...props} />)} />}
      {may("Administer") && props.device.state === "ready" && (
        <IconButton
          icon={CopyPlus}
          label={`Clone ${name}`}
          onClick={() => openDialog(<CloneDevice source={fullName(props)} />)}
        />
      )}
      {may("Administer") && (
        <IconButton icon={Trash2} label={`Remove ${name}`} onClick={() => openDialog(<RemoveSnapshot {...props} />)} />
      )}
    </>
  );
}

const Address = (props: Props) => (
  <Modal title={fullName(props)} kind="wide" onClose={useClose()}>
    <CopyField label="URL" value={props.snapshot.url} help="A read-only target, with the access rules of its device." />
  </Modal>
);

const TakeSnapshot = ({ device: { name } }: { device: Device }) => (
  <FormDialog
    title={`Take a snapshot of ${name}`}
    submit="Take the snapshot"
    done="The snapshot was taken."
    onSubmit={(form) => change("POST", v1`/devices/${name}/snapshots`, { name: form.text("name") })}
  >
    <p>
      It keeps what a power failure would leave now. For a clean file system, run <code>fsfreeze</code> on the host first.
    </p>
    <NameField />
  </FormDialog>
);

const RemoveSnapshot = (props: Props) => (
  <FormDialog
    title={`Remove ${fullName(props)}`}
    submit="Remove"
    confirm={props.snapshot.name}
    done="The snapshot was removed."
    onSubmit={(form) =>
      change("DELETE", v1`/devices/${props.device.name}/snapshots/${props.snapshot.name}`, undefined, {
        force: form.has("force"),
      })
    }
  >
    <p>The device and finished clones are not affected. This cannot be undone.</p>
    <Check name="force" label="Force it" help="Also disconnects hosts that are logged in to the snapshot." />
  </FormDialog>
);
