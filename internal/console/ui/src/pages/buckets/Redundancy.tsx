import { useState } from "preact/hooks";
import { href } from "../../app/router";
import { Field, Select } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { changeBucket, Property, type BucketProps } from "./Property";
import { Tolerance } from "./Tolerance";

const presets: [string, string][] = [
  ["", "The cluster's default"],
  ["copies=2", "2 copies: survives 1 failure, 2 × the space"],
  ["copies=3", "3 copies: survives 2 failures, 3 × the space"],
  ["ec=4+2", "Erasure coding 4+2: survives 2 failures, 1.5 × the space"],
  ["copies=1", "1 copy: no redundancy"],
];

export const describePolicy = (policy: string) =>
  policy
    .replace(/copies=(\d+)/, (_, n) => (n === "1" ? "1 copy" : `${n} copies`))
    .replace("ec=", "Erasure coding ")
    .replace(",", ", ");

function failuresSurvived(policy: string): number | undefined {
  const [, parity, copies] = /^(?:ec=\d+\+(\d+)|copies=(\d+))/i.exec(policy.replaceAll(" ", "")) ?? [];
  return parity ? Number(parity) : copies ? Number(copies) - 1 : undefined;
}

/** The form field "policy". */
export function PolicyField({ current, onChoose }: { current: string; onChoose?: (policy: string) => void }) {
  const options = presets.filter(([value]) => value || !current);
  const [choice, setChoice] = useState(options.some(([value]) => value === current) ? current : "other");
  return (
    <>
      <Select
        label="Redundancy"
        name={choice === "other" ? undefined : "policy"}
        initial={choice}
        options={[...options, ["other", "Other…"]]}
        onChoose={(value) => {
          setChoice(value);
          onChoose?.(value === "other" ? current : value);
        }}
      />
      {choice === "other" && (
        <Field
          label="Policy"
          name="policy"
          required
          defaultValue={current}
          help="copies=N, or ec=K+M for K data and M parity shards."
          onInput={(event) => onChoose?.(event.currentTarget.value)}
        />
      )}
    </>
  );
}

export const Redundancy = ({ bucket }: BucketProps) => (
  <Property title="Redundancy" about="How objects are protected against failures." editor={<Editor bucket={bucket} />}>
    <Facts
      rows={[
        ["Policy", describePolicy(bucket.policy)],
        ["Can lose", <Tolerance of={bucket.tolerance} />],
        ["Replicas needed to write", bucket.min_copies],
        ["Conversion", bucket.converting && <a href={href("jobs")}>In progress</a>],
      ]}
    />
  </Property>
);

function Editor({ bucket }: BucketProps) {
  const [policy, setPolicy] = useState(bucket.policy);
  const [before, after] = [failuresSurvived(bucket.policy) ?? 0, failuresSurvived(policy)];
  const lower = after !== undefined && after < before;
  const save = (form: Values) =>
    changeBucket(bucket, {
      policy: policy === bucket.policy ? undefined : form.text("policy"),
      min_copies: Number(form.text("min")),
      force: lower && after === 0,
    });
  return (
    <FormDialog
      title="Edit redundancy"
      submit="Save"
      done="The redundancy was changed."
      confirm={lower ? bucket.name : undefined}
      onSubmit={save}
    >
      <p>A job converts the stored objects. They stay readable and writable meanwhile.</p>
      <PolicyField current={bucket.policy} onChoose={setPolicy} />
      <Field
        label="Replicas needed to write"
        name="min"
        type="number"
        min={1}
        max={16}
        defaultValue={String(bucket.min_copies || "")}
        help="Leave it empty for the default: one less than the number of copies."
      />
      {lower && (
        <Notice tone="warn">
          {after === 0
            ? "The bucket will lose data when any one disk fails."
            : `The failures that the bucket survives drop from ${before} to ${after}.`}
        </Notice>
      )}
    </FormDialog>
  );
}
