// Making a bucket or a folder public or private. The cluster edits the policy, and keeps all other statements.
import { Globe, Lock } from "lucide-preact";
import { change, get, v1 } from "../../api/rest";
import type { Schema } from "../../api/types";
import { sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Check } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";

type Place = { bucket: string; prefix: string };
type Access = Schema["PublicAccess"];

const pathOf = (bucket: string) => v1`/buckets/${bucket}/public`;
const nameOf = ({ bucket, prefix }: Place) => (prefix ? `${bucket}/${prefix}` : bucket);

/** The buttons that apply to a place. A user who may not read the policy gets none. */
export function Sharing(place: Place) {
  const { data } = useQuery(place.bucket, (signal) => get<Access>(pathOf(place.bucket), signal), 15_000);
  if (!data) return null;
  const isPublic = data.prefixes.some(({ prefix }) => place.prefix.startsWith(prefix));
  const partly = data.remaining.length > 0 || data.prefixes.some(({ prefix }) => prefix.startsWith(place.prefix));
  return (
    <>
      {!isPublic && (
        <Button icon={Globe} onClick={() => openDialog(<MakePublic {...place} />)}>
          Make public
        </Button>
      )}
      {(isPublic || partly) && (
        <Button icon={Lock} onClick={() => openDialog(<MakePrivate {...place} />)}>
          Make private
        </Button>
      )}
    </>
  );
}

const MakePublic = (place: Place) => (
  <FormDialog
    title={`Make ${nameOf(place)} public`}
    submit="Make public"
    danger
    done={`${nameOf(place)} is public.`}
    onSubmit={(form) => change("PUT", pathOf(place.bucket), { prefix: place.prefix, public: true, list: form.has("list") })}
  >
    <p>Anyone can then download its objects without signing in, also those that are added later.</p>
    <Check name="list" label="Also let anyone list the names" />
  </FormDialog>
);

function MakePrivate(place: Place) {
  async function close() {
    const reply = await change<Access>("PUT", pathOf(place.bucket), { prefix: place.prefix, public: false });
    const { remaining } = reply.data;
    if (remaining.length > 0) throw new Error(`It is still public. ${remaining.map(sentence).join(" ")}`);
    return reply;
  }
  return (
    <FormDialog
      title={`Make ${nameOf(place)} private`}
      submit="Make private"
      done={`${nameOf(place)} is private.`}
      onSubmit={close}
    >
      <p>Anonymous access to it and to its folders ends. What the policy allows to users stays, as do the ACLs of objects.</p>
    </FormDialog>
  );
}
