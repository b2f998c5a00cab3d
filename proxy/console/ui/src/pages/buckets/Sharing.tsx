// Making a bucket or a folder public or private. The cluster edits the policy, and keeps all other statements.
import { Globe, Lock } from "lucide-preact";
import { getPublicAccess, isPublic, makePrivate, makePublic, publicBelow, type PublicAccess } from "../../api/public";
import { sentence } from "../../lib/format";
import { useQuery } from "../../lib/query";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Check } from "../../ui/Field";
import { FormDialog } from "../../ui/FormDialog";
import { Badge } from "../../ui/Status";

type Place = { bucket: string; prefix: string };

const nameOf = ({ bucket, prefix }: Place) => (prefix ? `${bucket}/${prefix}` : bucket);

export const usePublicAccess = (bucket: string) => useQuery(bucket, (signal) => getPublicAccess(bucket, signal), 15_000).data;

/** Marks a folder in which anyone can download all or some objects. */
export function PublicBadge({ access, prefix }: { access?: PublicAccess; prefix: string }) {
  if (!access) return null;
  if (isPublic(access, prefix)) return <Badge tone="warn">Public</Badge>;
  return publicBelow(access, prefix).length > 0 && <Badge tone="warn">Partly public</Badge>;
}

/** The buttons that apply to a place. A user who may not read the policy gets none. */
export function SharingButtons({ access, ...place }: Place & { access?: PublicAccess }) {
  if (!access) return null;
  const whole = isPublic(access, place.prefix);
  const below = publicBelow(access, place.prefix);
  const partly = access.remaining.length > 0 || below.length > 0;
  return (
    <>
      {!whole && (
        <Button icon={Globe} onClick={() => openDialog(<MakePublic {...place} />)}>
          Make public
        </Button>
      )}
      {(whole || partly) && (
        <Button
          icon={Lock}
          onClick={() => openDialog(<MakePrivate {...place} folders={below.filter((prefix) => prefix !== place.prefix)} />)}
        >
          Make private
        </Button>
      )}
    </>
  );
}

export const Sharing = (place: Place) => <SharingButtons {...place} access={usePublicAccess(place.bucket)} />;

const MakePublic = (place: Place) => (
  <FormDialog
    title={`Make ${nameOf(place)} public`}
    submit="Make public"
    danger
    done={`${nameOf(place)} is public.`}
    onSubmit={(form) => makePublic(place.bucket, place.prefix, form.has("list"))}
  >
    <p>Anyone can then download its objects without signing in, also those that are added later.</p>
    <Check name="list" label="Also let anyone list the names" />
  </FormDialog>
);

function MakePrivate({ folders, ...place }: Place & { folders: string[] }) {
  async function close() {
    const reply = await makePrivate(place.bucket, place.prefix);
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
      {folders.length > 0 && <p>These folders are public now: {folders.join(", ")}</p>}
    </FormDialog>
  );
}
