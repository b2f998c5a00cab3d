import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { retrying } from "../api/multipart";
import { sentence } from "../lib/format";
import { refresh, type Query } from "../lib/query";
import { Modal, useClose } from "./Dialog";
import { Notice } from "./Notice";
import { Loading } from "./States";

interface Props<T> {
  /** The title if the read fails. */
  failure?: string;
  load: (signal: AbortSignal) => Promise<T>;
  children: (loaded: T) => ComponentChildren;
}

/** Reads what a dialog edits, when it opens and never again. So its fields and the condition of its save are of one state. */
export function Editing<T>({ failure = "Cannot edit this", load, children }: Props<T>) {
  const close = useClose();
  const [{ data, error }, setState] = useState<Query<T>>({});
  useEffect(() => {
    const abort = new AbortController();
    retrying(abort.signal, () => load(abort.signal)).then(
      (data) => setState({ data }),
      (error) => {
        setState({ error });
        refresh(); // the page may show what is gone
      },
    );
    return () => abort.abort();
  }, [load]);
  if (data !== undefined) return <>{children(data)}</>;
  return (
    <Modal title={error ? failure : "Loading"} onClose={close}>
      {error ? <Notice tone="bad">{sentence(error.message)}</Notice> : <Loading />}
    </Modal>
  );
}
