// What the cards for a bucket's properties share.
import type { ComponentChildren, VNode } from "preact";
import { change, v1 } from "../../api/rest";
import type { Bucket, Schema } from "../../api/types";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Card } from "../../ui/Layout";

export type BucketProps = { bucket: Bucket };

export const changeBucket = (bucket: Bucket, properties: Schema["BucketChange"]) =>
  change("PATCH", v1`/buckets/${bucket.name}`, properties);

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
