import { listFolders } from "../../api/folders";
import { href } from "../../app/router";
import { useQuery } from "../../lib/query";

/** Leads from a listing that is denied to the user's folders in the same bucket. */
export function OwnFolders({ bucket }: { bucket: string }) {
  const { data = [] } = useQuery("folders", listFolders);
  return data
    .filter((folder) => folder.bucket === bucket && folder.prefix)
    .map(({ prefix }) => (
      <a key={prefix} class="link centered" href={href("objects", bucket, { prefix })}>
        Open your folder {prefix}
      </a>
    ));
}
