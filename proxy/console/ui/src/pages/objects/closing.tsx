// A policy opens a name, and so would also open the next folder that gets it.
import { hasStatus } from "../../api/errors";
import { getPublicAccess, makePrivate, publicBelow } from "../../api/public";
import { sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Check } from "../../ui/Field";
import type { Values } from "../../ui/Form";

/** Lets a dialog that deletes or renames all below some prefixes end the public access to those names too. */
export function useClosing(bucket: string, prefixes: string[]) {
  async function findPublic(signal: AbortSignal) {
    if (prefixes.length === 0) return [];
    try {
      const access = await getPublicAccess(bucket, signal);
      return prefixes.flatMap((prefix) => publicBelow(access, prefix));
    } catch (error) {
      if (hasStatus(error, 403)) return [];
      throw error;
    }
  }
  const { data: shown = [] } = useQuery(bucket, findPublic);

  /** Returns warnings. Call it before the job, which outlasts the page. It reads again, because the dialog may not know yet. */
  async function close(form: Values, signal: AbortSignal) {
    if (form.has("keep-public")) return [];
    const warnings = new Set<string>();
    for (const prefix of await findPublic(signal)) {
      const reply = await makePrivate(bucket, prefix).catch((error) =>
        Promise.reject(
          new Error(`“${prefix}” cannot be made private, so its objects were left alone. ${sentence(error.message)}`),
        ),
      );
      for (const reason of reply.data.remaining) warnings.add(`The old name is still public: ${reason}`);
    }
    return [...warnings];
  }

  const choice = shown.length > 0 && (
    <>
      <p>This also ends the public access to {shown.map((prefix) => `“${prefix}”`).join(", ")}.</p>
      <Check name="keep-public" label="Keep the old name public" help="Anyone can then download what is stored there later." />
    </>
  );
  return { close, choice };
}
