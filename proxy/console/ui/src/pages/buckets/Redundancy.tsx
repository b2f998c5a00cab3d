import { useState } from "preact/hooks";
import { get, v1 } from "../../api/rest";
import type { Cluster } from "../../api/types";
import { href } from "../../app/router";
import { plural } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Field, Select } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Facts } from "../../ui/Layout";
import { Notice } from "../../ui/Notice";
import { changeBucket, editing, Property, type BucketProps } from "./Property";
import { Tolerance } from "./Tolerance";

const presets: [string, string][] = [
  ["", "The cluster's default"],
  ["auto", "Automatic: as safe as 3 copies, in the least space"],
  ["copies=2", "2 copies: 2 × space, survives 1 failure with 2+ nodes"],
  ["copies=3", "3 copies: 3 × space, survives 2 failures with 3+ nodes"],
  ["ec=4+2", "Erasure coding 4+2: 1.5 × space, survives 2 failures with 6+ nodes"],
  ["copies=1", "1 copy: no redundancy"],
];

export const describePolicy = (policy: string) =>
  policy
    .replace("auto", "Automatic")
    .replace(/copies=(\d+)/, (_, n) => (n === "1" ? "1 copy" : `${n} copies`))
    .replace("ec=", "Erasure coding ")
    .replace(",", ", ");

/** The node failures that a policy survives on so many targets, or with enough of them. It follows tolerance.Achievable. */
function failuresSurvived(policy: string, targets = Infinity): number | undefined {
  if (policy.trim().toLowerCase() === "auto") return failuresSurvived("copies=3", targets);
  const [, data, parity, copies] = (/^(?:ec=(\d\d?)\+(\d\d?)|copies=(\d+))/i.exec(policy.replaceAll(" ", "")) ?? []).map(Number);
  if (copies) return Math.min(copies, targets) - 1;
  if (!data || !parity) return undefined;
  // The shards are spread evenly, and the nodes with the most fail first.
  const shards = data + parity;
  const lostWith = (failed: number) => failed * Math.floor(shards / targets) + Math.min(failed, shards % targets);
  let failures = 0;
  while (lostWith(failures + 1) <= parity) failures++;
  return failures;
}

/** The number of nodes that store data, if the user may see it. */
function useTargets(): number | undefined {
  const nodes = useQuery("cluster", (signal) => get<Cluster>(v1`/cluster`, signal)).data?.nodes;
  return (
    nodes?.filter(({ roles, state }) => roles.includes("target") && state !== "out" && state !== "decommission").length ||
    undefined
  );
}

/** The form field "policy". */
export function PolicyField({ current, onChoose }: { current: string; onChoose?: (policy: string) => void }) {
  const options = presets.filter(([value]) => value || !current);
  const [choice, setChoice] = useState(options.some(([value]) => value === current) ? current : "other");
  const [policy, setPolicy] = useState(current);
  const targets = useTargets();
  const [promised, here] = [failuresSurvived(policy), failuresSurvived(policy, targets)];
  function choose(value: string) {
    setPolicy(value);
    onChoose?.(value);
  }
  return (
    <>
      <Select
        label="Redundancy"
        name={choice === "other" ? undefined : "policy"}
        initial={choice}
        options={[...options, ["other", "Other…"]]}
        onChoose={(value) => {
          setChoice(value);
          choose(value === "other" ? current : value);
        }}
      />
      {choice === "other" && (
        <Field
          label="Policy"
          name="policy"
          required
          defaultValue={current}
          help="copies=N, or ec=K+M for K data and M parity shards."
          onInput={(event) => choose(event.currentTarget.value)}
        />
      )}
      {targets !== undefined && here !== undefined && here !== promised && (
        <Notice tone="warn">
          With {plural(targets, "storage node")}, this policy survives the loss of {plural(here, "node")}, not {promised}.
        </Notice>
      )}
    </>
  );
}

export const Redundancy = ({ bucket }: BucketProps) => (
  <Property title="Redundancy" about="How objects are protected against failures." editor={editing(bucket, Editor)}>
    <Facts
      rows={[
        ["Policy", describePolicy(bucket.policy)],
        ["New objects", bucket.auto_policy && describePolicy(bucket.auto_policy)],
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
  const targets = useTargets();
  const [nodesBefore, nodesAfter] = [failuresSurvived(bucket.policy, targets) ?? 0, failuresSurvived(policy, targets) ?? 0];
  const lower = after !== undefined && (after < before || nodesAfter < nodesBefore);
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
            : nodesAfter < nodesBefore
              ? `The node failures that the bucket survives drop from ${nodesBefore} to ${nodesAfter}.`
              : `The failures that the policy promises to survive drop from ${before} to ${after}.`}
        </Notice>
      )}
    </FormDialog>
  );
}
