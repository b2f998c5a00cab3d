import { change, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { href, navigate } from "../../app/router";
import { parseBytes } from "../../lib/format";
import { Field, Select } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { SecretField } from "../../ui/SecretField";

const nameRule = "Up to 48 lower-case letters, digits, dots and hyphens. It starts with a letter or digit.";

/** The name of a device or a snapshot. */
export const NameField = () => (
  <Field label="Name" name="name" required pattern="[a-z0-9][a-z0-9.\-]{0,47}" title={nameRule} help={nameRule} />
);

const sectorBytes = 512;

/** Reads a size, and rounds it up to whole sectors. */
export const parseDeviceSize = (text: string) => Math.ceil(parseBytes(text) / sectorBytes) * sectorBytes;

const AccessFields = ({ unset }: { unset: string }) => (
  <>
    <Field
      label="Allowed initiators"
      name="initiators"
      placeholder="iqn.2026-01.com.example:host1"
      help={`iSCSI names, separated by spaces or commas. Without these and CHAP, ${unset}.`}
    />
    <Field label="CHAP user" name="chap-user" placeholder="No CHAP" />
    <SecretField
      label="CHAP secret"
      name="chap-secret"
      optional
      help="12 to 255 ASCII characters, without spaces. It cannot be shown later."
    />
  </>
);

async function create(form: Values, signal: AbortSignal, content: Omit<Schema["DeviceCreate"], "name">) {
  const name = form.text("name");
  const result = await change("POST", v1`/devices`, {
    name,
    ...content,
    initiators: form.text("initiators").match(/[^\s,]+/g) ?? [],
    chap_user: form.text("chap-user"),
    chap_secret: form.raw("chap-secret"),
  });
  if (!signal.aborted) navigate(href("devices", name));
  return result;
}

export const CreateDevice = () => (
  <FormDialog
    title="Create a device"
    submit="Create"
    done="The device was created."
    onSubmit={async (form, signal) =>
      create(form, signal, { size: parseDeviceSize(form.text("size")), chunk_size: Number(form.text("chunk")) })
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
    <AccessFields unset="anyone who reaches the iSCSI ports can read and write the device" />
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
    <AccessFields unset="the clone gets the access rules of its source" />
  </FormDialog>
);
