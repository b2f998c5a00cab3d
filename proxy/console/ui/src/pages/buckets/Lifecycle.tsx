import { Pencil, Plus, Trash2 } from "lucide-preact";
import { openRule } from "../../api/bucketconfig";
import { editedRule, lifecycle, type Rule } from "../../api/lifecycle";
import { plural } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import { Check, Field } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Card } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";
import { Table } from "../../ui/Table";

function describe({ prefix, expire, noncurrent, abort, extras }: Rule): string {
  const after = (days: string, action: string) => days && `${action} after ${plural(Number(days), "day")}`;
  const actions = [after(expire, "Expire"), after(noncurrent, "Delete old versions"), after(abort, "Abort uploads")];
  return [prefix ? `Keys that start with ${prefix}` : "All keys", ...actions, ...extras].filter(Boolean).join(" · ");
}

export function Lifecycle({ bucket }: { bucket: string }) {
  const query = useQuery(bucket, (signal) => lifecycle.get(bucket, signal));
  const open = (Dialog: typeof Editor, shown?: Rule) =>
    openDialog(
      <Editing load={(signal) => openRule(lifecycle, bucket, shown, signal)}>
        {(opened) => <Dialog bucket={bucket} {...opened} />}
      </Editing>,
    );
  const add = query.data && (
    <Button icon={Plus} onClick={() => open(Editor)}>
      Add a rule
    </Button>
  );
  return (
    <Card title="Lifecycle" about="Rules that remove old objects, versions and uploads." actions={add}>
      <Loaded query={query}>
        {({ value: rules }) =>
          rules.length === 0 ? (
            <p class="muted">There are no rules. Objects stay until they are deleted.</p>
          ) : (
            <Table
              label="Lifecycle rules"
              rows={rules}
              id={(rule) => rule.id}
              columns={[
                {
                  title: "Rule",
                  kind: "main",
                  cell: (rule) => (
                    <>
                      <p class="strong">{rule.id}</p>
                      <p class="muted small">{describe(rule)}</p>
                    </>
                  ),
                },
                { title: "State", cell: (rule) => (rule.enabled ? <Badge tone="good">Enabled</Badge> : <Badge>Disabled</Badge>) },
                {
                  title: "Actions",
                  kind: "narrow",
                  cell: (rule) => (
                    <>
                      <IconButton icon={Pencil} label={`Edit ${rule.id}`} onClick={() => open(Editor, rule)} />
                      <IconButton icon={Trash2} label={`Remove ${rule.id}`} onClick={() => open(Remove, rule)} />
                    </>
                  ),
                },
              ]}
            />
          )
        }
      </Loaded>
    </Card>
  );
}

type Opened = { bucket: string } & Awaited<ReturnType<typeof openRule<Rule>>>;

function Editor({ bucket, rule, save }: Opened) {
  const days = { type: "number", min: 1, placeholder: "Never" } as const;
  const fieldsOf = (form: Values) => ({
    id: form.text("rule"),
    prefix: form.raw("prefix"),
    enabled: form.has("enabled"),
    expire: form.text("expire"),
    noncurrent: form.text("noncurrent"),
    abort: form.text("abort"),
  });
  return (
    <FormDialog
      title={rule ? "Edit the lifecycle rule" : "Add a lifecycle rule"}
      submit="Save"
      done="The rule was saved."
      confirm={bucket}
      onSubmit={(form) => save(editedRule(fieldsOf(form), rule))}
    >
      <p>The rule also applies to existing objects, and may delete them soon after you save it.</p>
      <div class="pair">
        <Field label="Rule name" name="rule" required maxLength={255} defaultValue={rule?.id} />
        <Field label="Key prefix" name="prefix" placeholder="All keys" defaultValue={rule?.prefix} />
      </div>
      <Field label="Days until an object expires" name="expire" {...days} defaultValue={rule?.expire} />
      <Field label="Days until an old version is deleted" name="noncurrent" {...days} defaultValue={rule?.noncurrent} />
      <Field label="Days until an unfinished upload is aborted" name="abort" {...days} defaultValue={rule?.abort} />
      {!!rule?.extras.length && <p class="muted">Kept, except that days replace a date: {rule.extras.join(" · ")}</p>}
      <Check label="Enabled" name="enabled" defaultChecked={rule?.enabled ?? true} />
    </FormDialog>
  );
}

const Remove = ({ rule, save }: Opened) => (
  <FormDialog
    title="Remove the lifecycle rule"
    submit="Remove"
    done="The rule was removed."
    confirm={rule!.id}
    onSubmit={() => save()}
  >
    <p>{describe(rule!)}</p>
  </FormDialog>
);
