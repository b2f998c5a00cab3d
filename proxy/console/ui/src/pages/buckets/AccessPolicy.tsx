import { bucketPath, getXML } from "../../api/s3";
import { readDocument, type Stored } from "../../api/stored";
import { textOf } from "../../api/xml";
import { allow, policyOf } from "../../lib/policy";
import { useQuery } from "../../lib/query";
import { openDialog } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { PolicyEditor } from "../../ui/PolicyEditor";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { Property } from "./Property";
import { Sharing } from "./Sharing";

const readPolicy = (bucket: string, signal: AbortSignal) =>
  readDocument(bucketPath(bucket), { policy: "" }, (reply) => reply?.text ?? "", signal);

async function load(bucket: string, signal: AbortSignal) {
  const path = bucketPath(bucket);
  const text = (await readPolicy(bucket, signal)).value;
  // Reading the status needs a permission of its own.
  const status = text ? await getXML(path, { policyStatus: "" }, signal).catch(() => undefined) : undefined;
  return { text, isPublic: !!status && textOf(status, "IsPublic").toLowerCase() === "true" };
}

export function AccessPolicy({ bucket }: { bucket: string }) {
  const query = useQuery(bucket, (signal) => load(bucket, signal));
  const editing = (Dialog: typeof Editor) => (
    <Editing load={(signal) => readPolicy(bucket, signal)}>{(stored) => <Dialog bucket={bucket} stored={stored} />}</Editing>
  );
  return (
    <Property
      title="Access policy"
      about="Grants or denies access, in addition to user policies."
      editor={query.data && editing(Editor)}
    >
      <Loaded query={query}>
        {({ text, isPublic }) => (
          <>
            <Facts
              rows={[["Policy", isPublic ? <Badge tone="warn">Public</Badge> : <Badge>{text ? "Custom" : "None"}</Badge>]]}
            />
            <div class="row wrap">
              <Sharing bucket={bucket} prefix="" />
            </div>
            {text && <pre tabIndex={0}>{text}</pre>}
            {text && (
              <button class="link" onClick={() => openDialog(editing(Remove))}>
                Remove the policy
              </button>
            )}
          </>
        )}
      </Loaded>
    </Property>
  );
}

type Opened = { bucket: string; stored: Stored<string> };

const Editor = ({ bucket, stored }: Opened) => (
  <FormDialog
    title="Edit the access policy"
    wide
    submit="Save"
    done="The policy was saved."
    onSubmit={(form) => stored.write("PUT", form.text("document"))}
  >
    <PolicyEditor
      forBucket
      initial={stored.value}
      templates={{
        "Public read": policyOf({ Principal: "*", ...allow(["GetObject"], `${bucket}/*`) }),
        "One user": policyOf({
          Principal: { AWS: "USER" },
          ...allow(["ListBucket", "GetObject", "PutObject", "DeleteObject"], bucket, `${bucket}/*`),
        }),
      }}
    />
  </FormDialog>
);

const Remove = ({ bucket, stored }: Opened) => (
  <FormDialog
    title="Remove the access policy"
    submit="Remove"
    done="The policy was removed."
    confirm={bucket}
    onSubmit={() => stored.write("DELETE")}
  >
    <p>All of these statements stop applying at once. To end only anonymous access, use “Make private”.</p>
    <pre tabIndex={0}>{stored.value}</pre>
  </FormDialog>
);
