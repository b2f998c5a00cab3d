import { Pencil, Plus, Trash2 } from "lucide-preact";
import type { ComponentType } from "preact";
import { openRule, type RuleList } from "../../api/bucketconfig";
import { useQuery } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Card } from "../../ui/Layout";
import { Loaded } from "../../ui/States";

interface Props<Rule> {
  bucket: string;
  list: RuleList<Rule>;
  title: string;
  about: string;
  /** What one rule is called. */
  noun: string;
  /** What it means to have no rules. */
  none: string;
  describe: (rule: Rule) => [name: string, details: string];
  Fields: ComponentType<{ rule?: Rule }>;
  read: (form: Values, old?: Rule) => Rule;
}

/** Shows and edits a bucket's list of rules. */
export function RuleCard<Rule>({ bucket, list, title, about, noun, none, describe, Fields, read }: Props<Rule>) {
  const query = useQuery(bucket, (signal) => list.get(bucket, signal));
  const edit = (rule?: Rule) =>
    openDialog(
      <Editing load={(signal) => openRule(list, bucket, rule, signal)}>
        {({ save }) => (
          <FormDialog
            title={rule ? `Edit the ${noun}` : `Add a ${noun}`}
            submit="Save"
            done={`The ${noun} was saved.`}
            onSubmit={async (form) => save(read(form, rule))}
          >
            <Fields rule={rule} />
          </FormDialog>
        )}
      </Editing>,
    );
  const remove = (rule: Rule) =>
    openDialog(
      <Editing load={(signal) => openRule(list, bucket, rule, signal)}>
        {({ save }) => (
          <FormDialog
            title={`Remove the ${noun}`}
            submit="Remove"
            danger
            done={`The ${noun} was removed.`}
            onSubmit={() => save()}
          >
            <p class="name">{describe(rule).join(": ")}</p>
          </FormDialog>
        )}
      </Editing>,
    );
  const add = query.data && (
    <Button icon={Plus} aria-label={`Add a ${noun}`} onClick={() => edit()}>
      Add
    </Button>
  );
  return (
    <Card title={title} about={about} actions={add}>
      <Loaded query={query}>
        {({ value: rules }) =>
          rules.length === 0 ? (
            <p class="muted">{none}</p>
          ) : (
            rules.map((rule, i) => {
              const [name, details] = describe(rule);
              return (
                <div key={i} class="row">
                  <div class="grow">
                    <p class="strong name">{name}</p>
                    <p class="muted small name">{details}</p>
                  </div>
                  <IconButton icon={Pencil} label={`Edit ${name}`} onClick={() => edit(rule)} />
                  <IconButton icon={Trash2} label={`Remove ${name}`} onClick={() => remove(rule)} />
                </div>
              );
            })
          )
        }
      </Loaded>
    </Card>
  );
}
