import { useState } from "preact/hooks";
import { isExtensible, policyProblem, withTemplate } from "../lib/policy";
import { Button } from "./Button";
import { Labels } from "./Field";

interface Props {
  initial: string;
  /** A bucket policy names principals; a user policy does not. */
  forBucket?: boolean;
  templates: Record<string, { Statement: object[] }>;
}

/** The form field "document". It checks the structure while the user types; the cluster checks the rest on saving. */
export function PolicyEditor({ initial, forBucket = false, templates }: Props) {
  const [text, setText] = useState(initial);
  const problem = policyProblem(text, forBucket);
  return (
    <>
      <div class="row wrap">
        <span class="muted small">Add statements for</span>
        {Object.entries(templates).map(([name, document]) => (
          <Button key={name} disabled={!isExtensible(text)} onClick={() => setText(withTemplate(text, document))}>
            {name}
          </Button>
        ))}
      </div>
      <Labels
        label="Policy document"
        help={
          <span class={text && problem ? "bad toned" : undefined} role="status">
            {problem ?? "The cluster checks the actions, resources and conditions when you save."}
          </span>
        }
      >
        {(ids) => (
          <textarea
            {...ids}
            name="document"
            class="mono"
            rows={16}
            spellcheck={false}
            value={text}
            aria-invalid={!!text && !!problem}
            ref={(area) => area?.setCustomValidity(problem ?? "")}
            onInput={(event) => setText(event.currentTarget.value)}
          />
        )}
      </Labels>
    </>
  );
}
