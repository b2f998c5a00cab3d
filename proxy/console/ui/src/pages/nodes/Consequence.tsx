import type { ComponentChildren } from "preact";
import { hasStatus } from "../../api/errors";
import { change, get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { sentence, withoutFlags } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Check } from "../../ui/Field";
import type { Values } from "../../ui/Form";
import { FormDialog } from "../../ui/FormDialog";
import { Notice } from "../../ui/Notice";
import { Loaded } from "../../ui/States";
import { withAddresses } from "./names";

interface Props {
  title: string;
  submit: string;
  done: string;
  confirm?: string;
  path: string;
  body?: object;
  /** What the user accepts by overriding a refusal. Without it, a refusal is final. */
  risk?: string;
  children: ComponentChildren;
}

/** A change to a node or disk. It shows the result of a dry run before it can be submitted. */
export function Consequence({ path, body, risk, children, ...dialog }: Props) {
  const preview = useQuery(path, async () => {
    const dryRun = async (force?: true) => (await change("POST", path, body, { dry_run: true, force })).warnings;
    try {
      return { warnings: await dryRun() };
    } catch (error) {
      if (!hasStatus(error, 412, 503)) throw error;
      const forced = risk ? await dryRun(true).catch(() => undefined) : undefined;
      if (!forced && hasStatus(error, 503)) throw error;
      return { refusal: (error as Error).message, warnings: forced };
    }
  });
  const map = useQuery("map", (signal) => get<Schema["Map"]>(v1`/cluster/map`, signal));
  const named = (text: string) => withAddresses(text, map.data?.nodes ?? []);

  /** Only the warnings that the user has not just read are shown afterwards. */
  async function apply(form: Values) {
    const { warnings } = await change("POST", path, body, { force: form.has("force") || undefined });
    return { warnings: warnings.filter((warning) => !preview.data?.warnings?.includes(warning)).map(named) };
  }

  return (
    <FormDialog {...dialog} disabled={!preview.data?.warnings} onSubmit={apply}>
      {children}
      <Loaded query={preview}>
        {({ refusal, warnings }) => (
          <>
            {refusal && (
              <Notice tone="bad" title="The cluster refuses this">
                {sentence(withoutFlags(named(refusal), () => warnings && "Force it"))}
              </Notice>
            )}
            {!!warnings?.length && (
              <Notice tone="warn" title="Effect on redundancy">
                {warnings.map((warning) => (
                  <p key={warning}>{sentence(named(warning))}</p>
                ))}
              </Notice>
            )}
            {!refusal && warnings?.length === 0 && <Notice tone="good">The cluster's checks found no loss of redundancy.</Notice>}
            {refusal && warnings && <Check name="force" required label="Force it" help={risk} />}
          </>
        )}
      </Loaded>
    </FormDialog>
  );
}
