import { useState } from "preact/hooks";
import { getEncryption, putEncryption, type Encryption as Settings } from "../../api/bucketconfig";
import type { Stored } from "../../api/stored";
import { useQuery } from "../../lib/query";
import { Editing } from "../../ui/Editing";
import { Check, Field, Select } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { Property } from "./Property";

const methods: Record<string, string> = { "": "Off", AES256: "SSE-S3", "aws:kms": "SSE-KMS" };

export function Encryption({ bucket }: { bucket: string }) {
  const load = (signal: AbortSignal) => getEncryption(bucket, signal);
  const query = useQuery(bucket, load);
  return (
    <Property
      title="Encryption"
      about="Encrypts new objects on disk."
      editor={query.data && <Editing load={load}>{(stored) => <Editor stored={stored} />}</Editing>}
    >
      <Loaded query={query}>
        {({ value: { algorithm, keyID, refusesCustomerKeys } }) => (
          <Facts
            rows={[
              ["Default", <Badge tone={algorithm ? "good" : "plain"}>{methods[algorithm] ?? algorithm}</Badge>],
              ["Key id", keyID],
              ["Keys of clients (SSE-C)", refusesCustomerKeys && "Refused"],
            ]}
          />
        )}
      </Loaded>
    </Property>
  );
}

function Editor({ stored }: { stored: Stored<Settings> }) {
  const old = stored.value;
  const [algorithm, setAlgorithm] = useState(old.algorithm);
  return (
    <FormDialog
      title="Edit the encryption"
      submit="Save"
      done="The encryption was saved."
      onSubmit={(form) =>
        putEncryption(stored, { ...old, algorithm, keyID: form.text("key"), refusesCustomerKeys: form.has("refuse") })
      }
    >
      <p>This applies to objects that are written from now on. Existing objects stay as they are, and stay readable.</p>
      <Select
        label="Default encryption"
        options={Object.entries({ [old.algorithm]: old.algorithm, ...methods }).sort()}
        initial={old.algorithm}
        onChoose={setAlgorithm}
        help="Encrypted objects cannot be read without the cluster secret. Keep a backup of it."
      />
      {algorithm.startsWith("aws:kms") && (
        <Field
          label="Key id"
          name="key"
          defaultValue={old.keyID}
          placeholder="The default key"
          help="One of those in the setting s3.kms_keys."
        />
      )}
      <Check name="refuse" label="Refuse keys of clients (SSE-C)" defaultChecked={old.refusesCustomerKeys} />
    </FormDialog>
  );
}
