import { unlessMissing } from "../../api/errors";
import { bucketPath, getXML, sendDocument } from "../../api/s3";
import { call } from "../../api/session";
import { textOf } from "../../api/xml";
import { allow, policyOf } from "../../lib/policy";
import { useQuery } from "../../lib/query";
import { openDialog } from "../../ui/Dialog";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { PolicyEditor } from "../../ui/PolicyEditor";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { Property } from "./Property";

async function load(bucket: string, signal: AbortSignal) {
  const path = bucketPath(bucket);
  const text = (await call({ method: "GET", path, query: { policy: "" }, signal }).catch(unlessMissing))?.text ?? "";
  // Reading the status needs a permission of its own.
  const status = text ? await getXML(path, { policyStatus: "" }, signal).catch(() => undefined) : undefined;
  return { text, isPublic: !!status && textOf(status, "IsPublic").toLowerCase() === "true" };
}

export function AccessPolicy({ bucket }: { bucket: string }) {
  const query = useQuery(bucket, (signal) => load(bucket, signal));
  return (
    <Property
      title="Access policy"
      about="Grants or denies access, in addition to user policies."
      editor={query.data && <Editor bucket={bucket} text={query.data.text} />}
    >
      <Loaded query={query}>
        {({ text, isPublic }) => (
          <>
            <Facts
              rows={[["Policy", isPublic ? <Badge tone="warn">Public</Badge> : <Badge>{text ? "Custom" : "None"}</Badge>]]}
            />
            {text && <pre tabIndex={0}>{text}</pre>}
            {text && (
              <button class="link" onClick={() => openDialog(<Remove bucket={bucket} />)}>
                Remove the policy
              </button>
            )}
          </>
        )}
      </Loaded>
    </Property>
  );
}

const Editor = ({ bucket, text }: { bucket: string; text: string }) => (
  <FormDialog
    title="Edit the access policy"
    wide
    submit="Save"
    done="The policy was saved."
    onSubmit={async (form) => void (await sendDocument("PUT", bucketPath(bucket), { policy: "" }, form.text("document")))}
  >
    <PolicyEditor
      forBucket
      initial={text}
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

const Remove = ({ bucket }: { bucket: string }) => (
  <FormDialog
    title="Remove the access policy"
    submit="Remove"
    done="The policy was removed."
    confirm={bucket}
    onSubmit={async () => void (await call({ method: "DELETE", path: bucketPath(bucket), query: { policy: "" } }))}
  >
    <p>Whatever the policy allows or denies stops applying at once.</p>
  </FormDialog>
);
