import { useState } from "preact/hooks";
import { may } from "../../api/caller";
import { change, get, listBuckets, v1 } from "../../api/rest";
import type { Job, Schema } from "../../api/types";
import { href, navigate } from "../../app/router";
import { sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Check, Field, Labels, Select } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Loaded } from "../../ui/States";
import { DeletesInBackend } from "../buckets/Backend";

type Kind = Schema["XactionKinds"]["kinds"][number];
type Options = [string, string][];

/** The kinds that delete or overwrite objects, and the options that make other kinds do so. */
const destructiveKinds = ["delete-prefix", "remove-bucket", "copy-bucket"];
const destructiveFlags = ["final", "force", "prune"];

async function loadChoices(signal: AbortSignal) {
  const [{ kinds }, buckets, map] = await Promise.all([
    get<Schema["XactionKinds"]>(v1`/xactions/kinds`, signal),
    listBuckets(signal),
    get<Schema["Map"]>(v1`/cluster/map`, signal),
  ]);
  return {
    kinds: kinds.filter((kind) => kind.startable && (!kind.admin_only || may("Administer"))),
    cached: buckets.filter((bucket) => bucket.backend),
    buckets: buckets.map(({ name }) => [name, name]) as Options,
    targets: map.nodes
      .filter((node) => node.roles.includes("target"))
      .map((node) => [node.id, `${node.addresses.public} (${node.id})`]) as Options,
  };
}

/** The form is built from the cluster's list of kinds, so it also starts kinds that are newer than the console. */
export function StartJob() {
  const query = useQuery("choices", loadChoices);
  const [name, setName] = useState("");
  const [values, setValues] = useState<FormData>();
  const kind = query.data?.kinds.find((other) => other.name === name);
  const destructive = destructiveKinds.includes(name) || destructiveFlags.some((flag) => values?.has("p-" + flag));
  const affected = String(values?.get("p-to") || values?.get("bucket") || name);

  async function start(form: Values) {
    const given = kind!.parameters.filter((p) => p.required || form.raw("p-" + p.name));
    const parameters = Object.fromEntries(given.map((p) => [p.name, form.raw("p-" + p.name)]));
    const result = await change<Job>("POST", v1`/xactions`, { kind: name, bucket: form.raw("bucket") || undefined, parameters });
    navigate(href("jobs", result.data.duplicate_of ?? result.data.id));
    return result;
  }

  return (
    <FormDialog title="Start a job" submit="Start" disabled={!kind} confirm={destructive ? affected : undefined} onSubmit={start}>
      <Loaded query={query}>
        {({ kinds, cached, ...options }) => (
          <>
            <Select
              label="Kind"
              options={[["", "Choose…"], ...(kinds.map((other) => [other.name, other.name]) as Options)]}
              help={kind && sentence(kind.says)}
              onChoose={(chosen) => {
                setName(chosen);
                setValues(undefined);
              }}
            />
            {kind && (
              <div key={name} class="stack" onChange={(event) => setValues(new FormData(event.currentTarget.closest("form")!))}>
                <Arguments kind={kind} {...options} />
              </div>
            )}
            {name === "delete-prefix" && <DeletesInBackend bucket={cached.find((bucket) => bucket.name === affected)} />}
          </>
        )}
      </Loaded>
    </FormDialog>
  );
}

function Arguments({ kind, buckets, targets }: { kind: Kind; buckets: Options; targets: Options }) {
  const optional = kind.bucket_optional;
  return (
    <>
      {(kind.scope === "bucket" || optional) && (
        <Select
          label="Bucket"
          name="bucket"
          required={!optional}
          options={[["", optional ? "All buckets" : "Choose…"], ...buckets]}
        />
      )}
      {kind.parameters.map(({ name, says, required, flag, list }) => {
        const field = { name: "p-" + name, label: name.charAt(0).toUpperCase() + name.slice(1), help: sentence(says) };
        if (flag) return <Check key={name} {...field} value="true" />;
        if (list)
          return (
            <Labels key={name} label={field.label} help={`${field.help} One on each line.`}>
              {(ids) => <textarea {...ids} name={field.name} required={required} rows={4} spellcheck={false} />}
            </Labels>
          );
        if (name === "to") return <Select key={name} {...field} required={required} options={[["", "Choose…"], ...buckets]} />;
        if (name === "target")
          return <Select key={name} {...field} help={undefined} options={[["", "All targets"], ...targets]} />;
        return <Field key={name} {...field} required={required && name !== "prefix"} />;
      })}
    </>
  );
}
