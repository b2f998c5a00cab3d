import { useState } from "preact/hooks";
import { parseBytes } from "../../api/parse";
import { change, v1 } from "../../api/rest";
import type { Device, Schema } from "../../api/types";
import { href, navigate } from "../../app/router";
import { Button } from "../../ui/Button";
import { CopyField } from "../../ui/CopyField";
import { Modal, openSecret, useClose } from "../../ui/Dialog";
import { Check, Field, Select } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Notice } from "../../ui/Notice";
import { SecretField } from "../../ui/SecretField";

const nameRule = "Up to 48 lower-case letters, digits, dots and hyphens. It starts with a letter or digit.";

/** The name of a device or a snapshot. */
export const NameField = () => (
  <Field label="Name" name="name" required pattern="[a-z0-9][a-z0-9.\-]{0,47}" title={nameRule} help={nameRule} />
);

const sectorBytes = 512;

/** Reads a size, and rounds it up to whole sectors. */
export async function parseDeviceSize(text: string) {
  return Math.ceil((await parseBytes(text)) / sectorBytes) * sectorBytes;
}

function AccessFields({ unset }: { unset: string }) {
  const [open, setOpen] = useState(false);
  return (
    <>
      <Field
        label="Allowed initiators"
        name="initiators"
        placeholder="iqn.2026-01.com.example:host1"
        help={`iSCSI names, separated by spaces or commas. The default is ${unset}.`}
      />
      <Check label="Open, without CHAP" name="open" checked={open} onChange={() => setOpen(!open)} />
      {open ? (
        <Notice tone="warn">
          Any host that reaches the iSCSI ports can read and write the device. A host chooses its own name.
        </Notice>
      ) : (
        <>
          <Field label="CHAP user" name="chap-user" placeholder="The name of the device" />
          <SecretField
            label="CHAP secret"
            name="chap-secret"
            optional
            help="12 to 255 ASCII characters, without spaces. Leave it empty for a generated one, which is shown once."
          />
        </>
      )}
    </>
  );
}

async function create(form: Values, signal: AbortSignal, content: Omit<Schema["DeviceCreate"], "name">) {
  const result = await change<Device>("POST", v1`/devices`, {
    name: form.text("name"),
    ...content,
    initiators: form.text("initiators").match(/[^\s,]+/g) ?? undefined,
    open: form.has("open") || undefined,
    chap_user: form.text("chap-user") || undefined,
    chap_secret: form.raw("chap-secret") || undefined,
  });
  if (result.data.chap_secret) openSecret(<NewCHAPSecret device={result.data} />);
  else if (!signal.aborted) navigate(href("devices", result.data.name));
  return result;
}

function NewCHAPSecret({ device }: { device: Device }) {
  const close = useClose();
  function done() {
    close();
    navigate(href("devices", device.name));
  }
  return (
    <Modal title={`CHAP secret of ${device.name}`} onClose={done}>
      <Notice tone="warn">Copy the secret now. It cannot be shown again.</Notice>
      <CopyField label="CHAP user" value={device.chap_user!} />
      <CopyField label="CHAP secret" value={device.chap_secret!} />
      <div class="form-actions">
        <Button kind="primary" onClick={done}>
          Done
        </Button>
      </div>
    </Modal>
  );
}

export const CreateDevice = () => (
  <FormDialog
    title="Create a device"
    submit="Create"
    done="The device was created."
    onSubmit={async (form, signal) =>
      create(form, signal, { size: await parseDeviceSize(form.text("size")), chunk_size: Number(form.text("chunk")) })
    }
  >
    <NameField />
    <Field label="Size" name="size" required help="Such as 20 GiB. A device can grow later, but not shrink." />
    <Select
      label="Chunk size"
      name="chunk"
      initial="16384"
      options={[4, 8, 16, 32, 64, 128].map((kib) => [String(kib * 1024), `${kib} KiB`])}
      help="It cannot be changed. 4 KiB suits databases, 16 KiB system disks, and 64 KiB or more sequential I/O."
    />
    <AccessFields unset="any name" />
  </FormDialog>
);

/** The source is DEVICE@SNAPSHOT. */
export const CloneDevice = ({ source }: { source: string }) => (
  <FormDialog
    title={`Clone ${source}`}
    submit="Clone"
    done="The clone was started."
    onSubmit={(form, signal) => create(form, signal, { source })}
  >
    <p>A job copies the snapshot to a new, independent device.</p>
    <NameField />
    <AccessFields unset="those of the source" />
  </FormDialog>
);
