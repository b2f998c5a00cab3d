// What the cards for a bucket's properties share.
import type { ComponentChildren, ComponentType, VNode } from "preact";
import { get, v1 } from "../../api/rest";
import { storedRecord } from "../../api/stored";
import type { Bucket, Schema } from "../../api/types";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Editing } from "../../ui/Editing";
import { Card } from "../../ui/Layout";

export type BucketProps = { bucket: Bucket };

/** Fails if the properties have changed since the bucket was read. */
export const changeBucket = (bucket: Bucket, properties: Schema["BucketChange"]) =>
  storedRecord(v1`/buckets/${bucket.name}`, bucket).write("PATCH", properties);

/** A dialog that gets the bucket as it is when it opens. */
export const editing = ({ name }: Bucket, Editor: ComponentType<BucketProps>) => (
  <Editing load={(signal) => get<Bucket>(v1`/buckets/${name}`, signal)}>{(bucket) => <Editor bucket={bucket} />}</Editing>
);

export const Property = ({
  editor,
  ...card
}: {
  title: string;
  about: string;
  editor?: VNode | false;
  children: ComponentChildren;
}) => (
  <Card
    {...card}
    actions={
      editor && (
        <Button aria-label={`Edit ${card.title}`} onClick={() => openDialog(editor)}>
          Edit
        </Button>
      )
    }
  />
);
