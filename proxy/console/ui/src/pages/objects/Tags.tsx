import { Plus, X } from "lucide-preact";
import { useState } from "preact/hooks";
import { getTags, putTags, type ObjectRef, type Tag } from "../../api/objects";
import type { Stored } from "../../api/stored";
import { useQuery } from "../../lib/query";
import { Button, IconButton } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Card } from "../../ui/Layout";
import { Loaded } from "../../ui/States";
import { Badge } from "../../ui/Status";

const tagsMax = 10;

export function Tags({ object, editable }: { object: ObjectRef; editable: boolean }) {
  const load = (signal: AbortSignal) => getTags(object, signal);
  const query = useQuery(object.key, load);
  const editor = <Editing load={load}>{(stored) => <Editor stored={stored} />}</Editing>;
  return (
    <Card title="Tags" actions={query.data && editable && <Button onClick={() => openDialog(editor)}>Edit tags</Button>}>
      <Loaded query={query}>
        {({ value: tags }) => (
          <div class="row wrap tags">
            {tags.length === 0 ? (
              <span class="muted">No tags</span>
            ) : (
              tags.map(([name, value]) => (
                <Badge key={name}>
                  {name} = {value}
                </Badge>
              ))
            )}
          </div>
        )}
      </Loaded>
    </Card>
  );
}

function Editor({ stored }: { stored: Stored<Tag[]> }) {
  const tags = stored.value;
  const [rows, setRows] = useState(tags.length > 0 ? tags.map((_, i) => i) : [0]);
  const [added, setAdded] = useState(tags.length + 1);

  async function save(form: Values) {
    const values = form.all("value");
    return putTags(
      stored,
      form
        .all("tag")
        .map((name, i): Tag => [name, values[i] ?? ""])
        .filter(([name, value]) => name || value),
    );
  }

  function add() {
    setRows([...rows, added]);
    setAdded(added + 1);
  }

  return (
    <FormDialog title="Edit tags" submit="Save" done="The tags were saved." onSubmit={save}>
      {rows.map((id, i) => (
        <div key={id} class="row">
          <input
            name="tag"
            aria-label={`Name of tag ${i + 1}`}
            placeholder="Name"
            maxLength={128}
            autocomplete="off"
            defaultValue={tags[id]?.[0]}
          />
          <input
            name="value"
            aria-label={`Value of tag ${i + 1}`}
            placeholder="Value"
            maxLength={256}
            autocomplete="off"
            defaultValue={tags[id]?.[1]}
          />
          <IconButton icon={X} label={`Remove tag ${i + 1}`} onClick={() => setRows(rows.filter((other) => other !== id))} />
        </div>
      ))}
      <p class="muted small">Names and values may have letters, digits, spaces and any of + - = . _ : / @</p>
      {rows.length < tagsMax && (
        <button type="button" class="link row" onClick={add}>
          <Plus size={14} /> Add a tag
        </button>
      )}
    </FormDialog>
  );
}
