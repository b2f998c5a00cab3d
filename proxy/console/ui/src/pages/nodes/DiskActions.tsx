import { change, v1 } from "../../api/rest";
import type { ClusterNode, Disk } from "../../api/types";
import { bytes } from "../../lib/format";
import { Field, Select } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Consequence } from "./Consequence";

type Props = { node: ClusterNode; disk: Disk };

export const AttachDisk = ({ node }: { node: ClusterNode }) => (
  <FormDialog
    title={`Attach a disk to ${node.addresses.public}`}
    submit="Attach"
    done="The disk is attached."
    onSubmit={(form) =>
      change("POST", v1`/nodes/${node.id}/mountpaths/attach`, {
        path: form.text("path"),
        pool: form.text("pool"),
        must_exist: true,
      })
    }
  >
    <p>A resilver moves a share of this node's data to the new disk. The node keeps serving, and redundancy does not change.</p>
    <Field
      label="Directory"
      name="path"
      required
      pattern="/.*"
      title="An absolute path"
      placeholder="/mnt/disk3"
      help="The disk must be mounted there on the node."
    />
    <Select
      label="Pool"
      name="pool"
      initial="main"
      options={[
        ["main", "Main: indexes, replicas and new objects"],
        ["capacity", "Capacity: only erasure-coded shards"],
      ]}
    />
  </FormDialog>
);

export const DetachDisk = ({ node, disk }: Props) => (
  <Consequence
    title={`Detach a disk from ${node.addresses.public}`}
    submit="Detach"
    done="The disk is being detached."
    confirm={disk.path}
    path={v1`/nodes/${node.id}/mountpaths/detach`}
    body={{ path: disk.id }}
  >
    <p>
      {disk.state === "lost"
        ? "The failed disk is removed from the node. What it still holds is no longer used."
        : `A resilver first moves about ${bytes(disk.used)} to other disks. Leave the disk in place until it disappears from this page.`}
    </p>
  </Consequence>
);

export const EnableDisk = ({ node, disk }: Props) => (
  <FormDialog
    title="Enable the disk"
    submit="Enable"
    done="The disk is enabled."
    onSubmit={() => change("POST", v1`/nodes/${node.id}/mountpaths/enable`, { path: disk.id })}
  >
    <p>
      <code>{disk.path}</code> returns to service, and a resilver moves its share of the node's data back to it.
    </p>
  </FormDialog>
);
